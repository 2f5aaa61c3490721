// Stops a process and lets the world go on: a garbage collection, a SIGSTOP, a live migration.

#include <algorithm>
#include <memory>
#include <utility>

#include "core/scenario.hpp"
#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("pause", random, cluster.clients, within);
  fault.lasts = random.between(cluster.lease / 4, cluster.lease * 2);
  return fault;
}

/// Time costs nothing while no node runs, so a lease of any length can expire.
Undo pause_all_nodes(sim::World& world, Duration length) {
  const auto idle = std::make_shared<std::vector<sim::Node*>>();
  for (std::uint32_t i = 0; i < world.nodes().size(); ++i) idle->push_back(&world.node(NodeId{i}));
  for (sim::Node* node : *idle) node->pause();
  auto resume = [idle] {
    for (sim::Node* node : std::exchange(*idle, {})) node->resume();
  };
  world.call_at(world.now() + std::clamp<Duration>(length, 0s, 24h * 365), resume);
  return resume;
}

Undo strike(sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets) {
  for (sim::Node* node : targets) node->pause();
  const Undo of_others =
      fault.detail == all_idle_detail ? pause_all_nodes(world, Duration(fault.amount)) : Undo();
  return [targets, of_others] {
    if (of_others) of_others();
    for (sim::Node* node : targets) node->resume();
  };
}

std::string tell(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " paused" + for_how_long(fault);
}

}  // namespace

FaultKind faults::pause() {
  return {.name = "pause",
          .summary = "a process pauses, then resumes with its memory and sockets unchanged",
          .amount = "",
          .details = {"", all_idle_detail},
          .targets_max = 16,
          .draw = draw,
          .strike = strike,
          .tell = tell};
}

}  // namespace lockstep
