// A path that delivers datagrams twice. Connections drop the second copy, as TCP does.

#include "nemesis/link_trouble.hpp"

namespace lockstep {
namespace {

Fault draw(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_link_fault("duplicate", random, cluster, within);
  fault.amount = draw_share(random);
  return fault;
}

std::string tell(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return tell_share(fault, targets, "duplicated", "datagrams");
}

}  // namespace

FaultKind faults::duplicate() {
  return {.name = "duplicate",
          .summary = "datagrams on a link arrive twice; TCP connections discard the duplicate",
          .amount = "the number of affected datagrams per million",
          .details = {"", "one-way"},
          .targets_max = 16,
          .draw = draw,
          .strike = strike_share<&sim::Trouble::duplicate_millionths>,
          .tell = tell};
}

}  // namespace lockstep
