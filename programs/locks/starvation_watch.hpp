#pragma once
// Finds a client that never gets a lock while others do. With an unfair lock that may be bad luck,
// so the others are stopped, each when it has released the lock. A sound client then gets it.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "sim/world.hpp"

namespace lockstep::locks {

class StarvationWatch {
 public:
  void on_attempt(sim::Node& client, const std::string& lock);
  void on_refusal(const sim::Node& client, const std::string& lock);
  void on_grant(sim::Node& client, const std::string& lock);
  void on_release(sim::Node& client, const std::string& lock);
  /// The client holds no lock and is in no attempt, so that stopping it keeps nobody out.
  void on_idle(sim::Node& client);
  /// Whether the client is a rival that must not ask for a lock now. Stopping only the thread that
  /// asks is better than on_idle, which also stops the renewals of a leaked grant.
  bool holds_back(const sim::Node& client) const { return rivals_.contains(client.id()); }
  /// Its process has ended, or it starts a new one.
  void on_exit(const sim::Node& client);
  bool has_open_attempt(const sim::Node& client) const;

  /// Continues the run for the clients that have waited since `cutoff`. `lease` is the longest time
  /// that a hold may take, and `bound` the longest that a client may need to get a free lock.
  std::optional<Starvation> check(sim::World& world, WorldTime cutoff, Duration lease,
                                  Duration bound, const std::function<bool()>& may_go_on);

 private:
  struct Waiter {
    WorldTime since{};
    WorldTime last_attempt{};
    std::int64_t open_attempts = 0;
  };
  struct Lock {
    std::map<NodeId, Waiter> waiters;
    std::string last_holder;
    WorldTime released{};  // zero if it was granted since
    WorldTime last_release{};
    std::set<NodeId> users;
  };
  using Suspect = std::pair<std::string, NodeId>;

  std::vector<Suspect> suspects(sim::World& world, WorldTime cutoff) const;

  std::map<std::string, Lock> locks_;
  std::set<NodeId> rivals_;  // to be stopped
  std::vector<sim::Node*> stopped_;
};

}  // namespace lockstep::locks
