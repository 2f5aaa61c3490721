// A machine loses power: memory and unsynced writes are gone, and no peer hears of it.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("power-loss", random, cluster.servers, within);
  fault.lasts = random.scale_between(10ms, cluster.lease * 2);
  return fault;
}

constexpr std::string_view torn_detail = "torn";

Undo strike(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets) {
  for (sim::Node* node : targets) {
    const bool tears = node->powered() && fault.detail == torn_detail;
    node->power_off();
    if (tears) node->program_trouble().torn_at = node->lost_power_at();
  }
  return start_again(targets);
}

std::string tell(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " lost power" + for_how_long(fault) +
         (fault.detail == torn_detail ? ", with torn writes" : "");
}

}  // namespace

FaultKind faults::power_loss() {
  return {.name = "power-loss",
          .summary = "a machine loses power; unsynced writes may be lost, and its peers get no FIN",
          .amount = "",
          .details = {"", torn_detail},
          .targets_max = 16,
          .draw = draw,
          .strike = strike,
          .tell = tell};
}

}  // namespace lockstep
