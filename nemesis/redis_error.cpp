// A simulated Redis server returns the errors that follow a restart (NOSCRIPT, LOADING), a failover
// (READONLY) or full memory (OOM). It keeps its keys.

#include <algorithm>

#include "core/redis_fault.hpp"
#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

RedisError error_of(const Fault& fault) {
  const auto index = std::ranges::find(redis_error_names, fault.detail) - redis_error_names.begin();
  return index < std::ssize(redis_error_names) ? static_cast<RedisError>(index)
                                               : RedisError::no_script;
}

Fault draw_redis_error(Random& random, const Cluster& cluster, Duration within) {
  std::vector<std::string> servers = cluster.servers;
  std::erase_if(servers, [](const std::string& name) { return name.starts_with("sentinel-"); });
  Fault fault = draw_node_fault("redis-error", random, servers, within);
  fault.detail = random.pick(redis_error_names);
  if (error_of(fault) != RedisError::no_script) {
    fault.lasts = random.between(cluster.lease / 20, cluster.lease * 3 / 2);
  }
  return fault;
}

Undo inject_redis_error(sim::World& world, const Fault& fault,
                        const std::vector<sim::Node*>& targets, const Finish& finish) {
  sim::Node& server = *targets.front();
  const RedisError error = error_of(fault);
  server.deliver_datagram({server.id(), make_frame(RedisFault{error, true})});
  if (error == RedisError::no_script || !server.alive()) {
    finish();
    return [] {};
  }
  if (fault.lasts > Duration::zero()) world.call_at(world.now() + fault.lasts, finish);
  return [&server, error, incarnation = server.incarnation()] {
    if (server.incarnation() != incarnation) return;  // A restart has ended the fault.
    server.deliver_datagram({server.id(), make_frame(RedisFault{error, false})});
  };
}

std::string describe_redis_error(const Fault& fault, const std::vector<sim::Node*>& targets) {
  if (error_of(fault) == RedisError::no_script) {
    return names_of(targets) + " lost its script cache (NOSCRIPT)";
  }
  return names_of(targets) + " rejected commands with " + fault.detail + for_how_long(fault);
}

}  // namespace

FaultKind faults::redis_error() {
  return {.name = "redis-error",
          .summary = "the simulated Redis replies with NOSCRIPT, READONLY, OOM or LOADING",
          .amount = "",
          .details = {redis_error_names.begin(), redis_error_names.end()},
          .only_by_name = true,
          .draw = draw_redis_error,
          .tell = describe_redis_error,
          .inject = inject_redis_error};
}

}  // namespace lockstep
