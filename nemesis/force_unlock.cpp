// A third party ends an unexpired grant: a forced unlock, a cleanup job, a manually deleted key or
// a failed health check. The holder is healthy and is not notified.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw_force_unlock(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("force-unlock", random, {cluster.servers.front()}, within);
}

Undo inject_force_unlock(sim::World& world, const Fault&, const std::vector<sim::Node*>&) {
  world.call_operator();
  return {};
}

std::string describe_force_unlock(const Fault&, const std::vector<sim::Node*>& targets) {
  return "an operator force-released the locks that " + names_of(targets) + " had granted";
}

}  // namespace

FaultKind faults::force_unlock() {
  return {.name = "force-unlock",
          .summary =
              "an operator, a cleanup job or a health check releases a held lock; no lease "
              "tolerates this",
          .amount = "",
          .at_once = true,
          .only_by_name = true,
          .draw = draw_force_unlock,
          .strike = inject_force_unlock,
          .tell = describe_force_unlock};
}

}  // namespace lockstep
