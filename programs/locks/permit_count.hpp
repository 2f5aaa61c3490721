#pragma once
// Counts a semaphore's permits after the faults. Each client that gets one is made to keep it, so
// a waiter that stays outside while too few are held shows a leak.

#include <functional>
#include <set>
#include <string>

#include "core/record.hpp"
#include "programs/locks/lock_watch.hpp"
#include "sim/world.hpp"

namespace lockstep::locks {

class PermitCount {
 public:
  explicit PermitCount(const LockWatch& watch) : watch_(watch) {}

  /// The client has begun the record's newest hold. Returns whether its thread must stop there.
  bool keeps_permit(sim::Node& client, const Record& record);

  /// Continues the run. Leases may expire meanwhile, so the
  /// run must end afterward. `bound` is the longest that a client may need to get a free permit.
  void count(sim::World& world, const Record& record, Duration bound,
             const std::function<bool()>& may_go_on);
  void add_result_to(Record& record) const {
    record.permit_leak = leak_;
    record.were_permits_counted = has_found_all_;
  }

 private:
  std::int64_t held(const Record& record) const;
  /// A stopped thread may block its whole process, so only other nodes count. Null if none waits.
  const sim::Node* waiter(sim::World& world) const;

  const LockWatch& watch_;
  std::string lock_;  // that is being counted
  std::set<NodeId> keepers_;
  std::optional<PermitLeak> leak_;
  bool has_found_all_ = false;
};

}  // namespace lockstep::locks
