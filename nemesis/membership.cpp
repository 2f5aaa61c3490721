// A server leaves its cluster, and joins it again.
// programs/deployment/cluster/membership_changes.cpp runs the commands for that.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

Fault draw_membership(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("membership", random, cluster.servers, within);
  fault.lasts = random.between(cluster.lease / 4, cluster.lease * 2);
  return fault;
}

Undo remove_member(sim::World&, const Fault&, const std::vector<sim::Node*>& targets) {
  sim::Node* const server = targets.front();
  ++server->program_trouble().removals;
  return [server] { --server->program_trouble().removals; };
}

std::string describe_membership(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " was removed from its cluster" + for_how_long(fault);
}

}  // namespace

FaultKind faults::membership() {
  return {.name = "membership",
          .summary = "a cluster's own commands remove a server, and add it again",
          .amount = "",
          .only_by_name = true,
          .draw = draw_membership,
          .strike = remove_member,
          .tell = describe_membership,
          .needs_program = true};
}

}  // namespace lockstep
