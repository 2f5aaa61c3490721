// A real program's own disk, or that of the shared directory, returns errors or has no room left.
// The errors are those of open(2), mkdir(2), link(2), write(2) and fsync(2).

#include <cerrno>
#include <memory>

#include "core/shared_disk.hpp"
#include "nemesis/node_trouble.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {
namespace {

constexpr std::string_view full_disk_detail = "full";

class BrokenSharedDisk final : public sim::Interceptor {
 public:
  BrokenSharedDisk(std::string detail, std::vector<sim::Node*> targets)
      : detail_(std::move(detail)), targets_(std::move(targets)) {}

  Action on_send(sim::Channel&, int, sim::SegmentKind, const Frame&) override { return {}; }

  int on_shared_disk(const sim::Node& node, sim::SharedDiskUse use) override {
    using enum sim::SharedDiskUse;
    if (std::ranges::count(targets_, &node) == 0) return 0;
    if (detail_ == shared_disk::full) return use == create || use == extend ? ENOSPC : 0;
    if (detail_ == shared_disk::writes) return use == extend || use == overwrite ? EIO : 0;
    return use == sync ? EIO : 0;
  }

 private:
  std::string detail_;
  std::vector<sim::Node*> targets_;
};

Fault draw_disk_error(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("disk-error", random, cluster.servers, within);
  fault.lasts = random.between(cluster.lease / 10, cluster.lease);
  if (random.below(2) == 0) fault.detail = full_disk_detail;
  return fault;
}

Undo break_disk(sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets) {
  if (shared_disk::is_detail(fault.detail)) {
    const auto disk = std::make_shared<BrokenSharedDisk>(fault.detail, targets);
    world.interceptors().push_back(disk);
    return [&world, disk] { std::erase(world.interceptors(), disk); };
  }
  const auto count = fault.detail == full_disk_detail ? &sim::ProgramTrouble::full_disks
                                                      : &sim::ProgramTrouble::failing_syncs;
  for (sim::Node* node : targets) ++(node->program_trouble().*count);
  return [targets, count] {
    for (sim::Node* node : targets) --(node->program_trouble().*count);
  };
}

std::string describe_disk_error(const Fault& fault, const std::vector<sim::Node*>& targets) {
  if (fault.detail == shared_disk::full)
    return "the shared directory had no room for " + names_of(targets) + for_how_long(fault);
  if (shared_disk::is_detail(fault.detail)) {
    return "the shared directory failed each " +
           std::string(fault.detail == shared_disk::writes ? "write" : "sync") + " of " +
           names_of(targets) + for_how_long(fault);
  }
  return "the disk of " + names_of(targets) +
         (fault.detail == full_disk_detail ? " was full" : " failed each sync") +
         for_how_long(fault);
}

}  // namespace

FaultKind faults::disk_error() {
  return {
      .name = "disk-error",
      .summary = "a real program's disk or the shared directory fails with EIO, or is full",
      .amount = "",
      .details = {"", full_disk_detail, shared_disk::full, shared_disk::writes, shared_disk::syncs},
      .only_by_name = true,
      .targets_max = 16,
      .draw = draw_disk_error,
      .strike = break_disk,
      .tell = describe_disk_error,
      .needs_program = true};
}

}  // namespace lockstep
