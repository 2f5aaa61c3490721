// A real server's disk fails each sync, or has no room left.

#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

constexpr std::string_view full_disk_detail = "full";

Fault draw_disk_error(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("disk-error", random, cluster.servers, within);
  fault.lasts = random.between(cluster.lease / 10, cluster.lease);
  if (random.below(2) == 0) fault.detail = full_disk_detail;
  return fault;
}

Undo break_disk(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets) {
  const auto count = fault.detail == full_disk_detail ? &sim::ProgramTrouble::full_disks
                                                      : &sim::ProgramTrouble::failing_syncs;
  for (sim::Node* node : targets) ++(node->program_trouble().*count);
  return [targets, count] {
    for (sim::Node* node : targets) --(node->program_trouble().*count);
  };
}

std::string describe_disk_error(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return "the disk of " + names_of(targets) +
         (fault.detail == full_disk_detail ? " was full" : " failed each sync") +
         for_how_long(fault);
}

}  // namespace

FaultKind faults::disk_error() {
  return {.name = "disk-error",
          .summary = "a real program's syncs fail with EIO, or its disk is full",
          .amount = "",
          .details = {"", full_disk_detail},
          .only_by_name = true,
          .targets_max = 16,
          .draw = draw_disk_error,
          .strike = break_disk,
          .tell = describe_disk_error};
}

}  // namespace lockstep
