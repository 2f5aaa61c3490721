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

/// The setting that makes each client that waits when the faults end show that it can get the lock.
constexpr std::string_view all_waiters_setting = "all_waiters";

/// The setting that says how a deployment's load is sent, and its values.
constexpr std::string_view traffic_setting = "traffic";
namespace traffic {
constexpr std::string_view plain = "plain";    // to the replicas in turn, even to a paused one
constexpr std::string_view steady = "steady";  // only to replicas that run
constexpr std::string_view bursts = "bursts";  // steady, from all senders at the same instant
constexpr std::string_view ending = "ending";  // steady, and none after the faults
}  // namespace traffic

/// "redis" or "redis:5". As the only service of a worker, these servers are simulated.
inline bool names_redis_servers(std::string_view service) {
  return service == "redis" || service.starts_with("redis:");
}

}  // namespace lockstep
