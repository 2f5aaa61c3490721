// One process of a node stops, and its other processes run on: Patroni hangs, but PostgreSQL still
// accepts writes. Fault::detail is the name of the process, as ps shows it.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw_process_pause(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("process-pause", random, cluster.servers, within);
  fault.lasts = random.between(cluster.lease / 4, cluster.lease * 2);
  return fault;
}

/// A simulated node has only one process, which has no name.
bool is_whole_node(const sim::Node& node, const std::string& name) {
  return node.hooks() == nullptr && name.empty();
}

Undo pause_process(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets) {
  std::vector<sim::Node*> whole_nodes;
  for (sim::Node* node : targets) {
    if (is_whole_node(*node, fault.detail)) whole_nodes.push_back(node);
    if (node->hooks() != nullptr) node->hooks()->set_paused(fault.detail, true);
  }
  for (sim::Node* node : whole_nodes) node->pause();
  return [targets, whole_nodes, name = fault.detail] {
    for (sim::Node* node : whole_nodes) node->resume();
    for (const sim::Node* node : targets) {
      if (node->hooks() != nullptr) node->hooks()->set_paused(name, false);
    }
  };
}

std::string describe_process_pause(const Fault& fault, const std::vector<sim::Node*>& targets) {
  std::vector<sim::Node*> affected = targets;
  std::erase_if(affected, [&](const sim::Node* node) {
    if (is_whole_node(*node, fault.detail)) return false;
    return node->hooks() == nullptr || !node->hooks()->has_process(fault.detail);
  });
  const std::string process = fault.detail.empty() ? "first process" : "process " + fault.detail;
  if (affected.empty())
    return "nothing was paused, because " + names_of(targets) + " ran no " + process;
  return "the " + process + " of " + names_of(affected) + " was paused" + for_how_long(fault);
}

}  // namespace

FaultKind faults::process_pause() {
  return {.name = "process-pause",
          .summary = "one process of a node pauses; the scenario field \"detail\" names it",
          .amount = "",
          .only_by_name = true,
          .targets_max = 16,
          .draw = draw_process_pause,
          .strike = pause_process,
          .tell = describe_process_pause};
}

}  // namespace lockstep
