#pragma once
// Which real programs a scenario runs, for the layers that cannot load its deployment.

#include <string_view>

#include "core/scenario.hpp"

namespace lockstep {

constexpr std::string_view deployment_lock_name = "deployment";

/// Whether the scenario runs an application or a cluster, rather than a worker or a built-in lock.
inline bool runs_deployment(const Scenario& scenario) {
  return scenario.lock == deployment_lock_name;
}

/// "redis" or "redis:5". As the only service of a worker, these servers are simulated.
inline bool names_redis_servers(std::string_view service) {
  return service == "redis" || service.starts_with("redis:");
}

}  // namespace lockstep
