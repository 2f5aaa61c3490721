#pragma once
// The first half of track_grants: it matches each lock operation with the grant that it is about.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "programs/locks/grants.hpp"

namespace lockstep::locks {

struct LockId {
  std::string key;
  std::string database;
  std::string store;  // empty if a majority of several stores must grant the lock

  auto operator<=>(const LockId&) const = default;
};

struct TrackedGrant : Grant {
  const Event* acquire = nullptr;
  const LockOperation* operation = nullptr;
  std::set<std::string> stores{};
  int depth = 1;                       // A session lock needs one release for each acquire.
  std::vector<const Event*> checks{};  // with which the holder looked at its lock

  void note_loss(GrantLoss loss, WorldTime at) {
    if (at == never || (hold.loss != GrantLoss::none && hold.lost_at <= at)) return;
    hold.loss = loss;
    hold.lost_at = at;
  }
};

/// The first time after `since` at which the node's process was gone.
WorldTime death_of(const Record& record, const std::string& node, WorldTime since);

/// Each lock's grants are in the order in which the servers made them. A grant has no `from` if its
/// reply was lost, or if no majority agreed. None has its `to` yet.
std::map<LockId, std::vector<TrackedGrant>> match_operations(const EventLog& log,
                                                             const Record& record);

}  // namespace lockstep::locks
