#pragma once
// Finds a client that never gets a lock while others do. With an unfair lock that may be bad luck,
// so the others are stopped, each when it has released the lock. A sound client then gets it.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "programs/locks/lock_watch.hpp"
#include "sim/world.hpp"

namespace lockstep::locks {

class StarvationCheck {
 public:
  explicit StarvationCheck(const LockWatch& watch) : watch_(watch) {}

  bool uses_inferred_locks = false;  // besides the reported ones

  /// The client holds no lock and is in no attempt, so that stopping it keeps nobody out.
  void on_idle(sim::Node& client);
  /// Pauses such a client until the end of the check, if it is a rival.
  void stop(sim::Node& client);
  /// Whether the client is a rival that must not ask for a lock now. Stopping only the thread that
  /// asks is better than on_idle, which also stops the renewals of a leaked grant.
  bool holds_back(const sim::Node& client) const { return rivals_.contains(client.id()); }

  /// Continues the run for the clients that have waited since `cutoff`. `lease` is the longest time
  /// that a hold may take, and `bound` the longest that a client may need to get a free lock.
  std::optional<Starvation> check(sim::World& world, WorldTime cutoff, Duration lease,
                                  Duration bound, const std::function<bool()>& may_go_on);
  /// Peers need each other to get the lock, so this stops nobody. Only a single attempt that never
  /// returns counts, because repeated ones may just be unlucky.
  std::optional<Starvation> check_peers(sim::World& world, WorldTime cutoff, Duration bound,
                                        const std::function<bool()>& may_go_on) const;

 private:
  using Suspect = std::pair<LockWatch::Name, NodeId>;

  std::vector<Suspect> suspects(sim::World& world, WorldTime cutoff) const;

  const LockWatch& watch_;
  std::set<NodeId> rivals_;  // to be stopped
  std::vector<sim::Node*> stopped_;
};

}  // namespace lockstep::locks
