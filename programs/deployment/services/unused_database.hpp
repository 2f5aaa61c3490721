#pragma once
// Many applications fall back to SQLite unless a variable selects their server.

#include <algorithm>
#include <string>

#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep::deployment {

/// The first one; null if there is none.
inline const NodeGroup* sql_service_of(const Deployment& deployment) {
  const auto found = std::ranges::find_if(deployment.services, [](const NodeGroup& one) {
    return one.kind != nullptr && !one.cluster &&
           (one.kind->protocol == "postgres" || one.kind->protocol == "mysql");
  });
  return found == deployment.services.end() ? nullptr : &*found;
}

inline std::string never_connected_to(const NodeGroup& database) {
  return "the application never connected to " + database.name;
}

constexpr const char* advice_for_unused_database =
    "It may use SQLite instead. Set the variable that selects its database.";

}  // namespace lockstep::deployment
