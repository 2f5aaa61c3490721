// A disk that stalls: each sync takes longer, while the rest of the machine runs at full speed.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw_slow_disk(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("slow-disk", random, cluster.servers, within);
  const Duration extra =
      random.scale_between(Duration(10ms), std::max<Duration>(cluster.lease, 1s));
  fault.amount = Duration(std::chrono::floor<std::chrono::milliseconds>(extra)).count();
  fault.lasts = random.between(cluster.lease / 4, cluster.lease * 2);
  return fault;
}

Undo slow_down(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets) {
  const Duration extra(fault.amount);
  for (sim::Node* node : targets) node->slow_down_disk(extra);
  return [targets, extra] {
    for (sim::Node* node : targets) node->slow_down_disk(-extra);
  };
}

std::string describe_slow_disk(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return "the disk of " + names_of(targets) + " took " + to_text(Duration(fault.amount)) +
         " per sync" + for_how_long(fault);
}

}  // namespace

FaultKind faults::slow_disk() {
  return {.name = "slow-disk",
          .summary = "each disk sync takes longer",
          .amount = "the extra time of each sync, in nanoseconds",
          .only_by_name = true,
          .targets_max = 16,
          .draw = draw_slow_disk,
          .strike = slow_down,
          .tell = describe_slow_disk};
}

}  // namespace lockstep
