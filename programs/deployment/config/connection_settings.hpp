#pragma once
// Reads an application's connection settings, in the forms that drivers accept.

#include <optional>
#include <string_view>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

struct ConnectionSettings {
  const ServiceKind* kind = nullptr;  // null if the settings do not say
  std::string host{};
  Access access{};
  bool needs_tls = false;
  bool is_about_database = false;  // Its variables say so, without naming a product.
  bool is_main = false;            // They have a conventional name, such as DATABASE_URL.
  std::string variable{};          // one of them
  std::string replica_set{};       // of MongoDB
};

/// Reads a URL such as "jdbc:postgresql://db/shop?user=ann", keywords such as "host=db
/// dbname=shop", or "ann:secret@tcp(db:3306)/shop". Returns nothing if the text has none of these.
std::optional<ConnectionSettings> parse_connection_string(std::string_view text);

/// Variables with one prefix, such as DB_HOST and DB_USER, make one entry. Connection strings come
/// first.
std::vector<ConnectionSettings> connections_in(const Variables& variables);

}  // namespace lockstep::deployment
