#pragma once
// Sets up each service so that the URLs in the application's configuration work as they are.

#include <optional>
#include <string_view>

#include "programs/deployment/deployment.hpp"

namespace lockstep::deployment {

struct ServiceUrl {
  const ServiceKind* kind = nullptr;
  std::string host{};
  Access access{};
  bool needs_tls = false;
};

/// Finds a URL such as "postgresql+psycopg2://shop:secret@db:5433/orders" in the text. Returns
/// nothing if there is none whose scheme names a kind of service.
std::optional<ServiceUrl> find_service_url(std::string_view text);

/// Fills in what the services' Access leaves open: from the URLs in the programs' variables and
/// commands, then from variables such as PGUSER, and then from the defaults of each kind.
void complete_access(Deployment& deployment);

}  // namespace lockstep::deployment
