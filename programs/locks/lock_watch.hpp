#pragma once
// Follows the holders and waiters of all locks while the programs run, from their requests and from
// their own reports. It also names the steps that faults can wait for.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"
#include "env/env.hpp"
#include "programs/locks/plain_keys.hpp"
#include "sim/node.hpp"

namespace lockstep::locks {

struct LockAttempt {
  const Event* event;
  std::string lock;
  Duration lease;
};

/// The current state of one lock.
struct WatchedLock {
  struct Waiter {
    WorldTime since{};
    WorldTime last_attempt{};
    bool is_in_attempt = false;
  };

  void on_attempt(sim::Node& client);
  void on_refusal(const sim::Node& client);
  void on_grant(const sim::Node& client);
  void on_release(sim::Node& client);

  std::map<NodeId, Waiter> waiters;
  std::set<NodeId> users;                 // that have held it
  std::optional<WorldTime> wanted_since;  // the first attempt since the last grant
  std::string last_holder;
  WorldTime last_release{};
  bool is_free = false;  // since that release

  // Only requests show the rest.
  std::vector<LockAttempt> attempts;  // since it was last granted or renewed
  WorldTime expiry{};                 // of the current grant; zero if there is none
  const sim::Node* holder = nullptr;
  std::uint64_t incarnation = 0;                  // of the holder's process
  std::map<std::string, WorldTime> last_answers;  // to each client's attempts
  std::vector<Duration> gaps;                     // the latest ones between a client's attempts
  Duration period{};                              // of those attempts; zero if it is short
};

class LockWatch {
 public:
  struct Name {
    std::optional<std::string> database;  // none for a lock that the programs report
    std::string lock;
    auto operator<=>(const Name&) const = default;
  };

  /// Called with a step such as "granted" when a client reaches it.
  std::function<void(Env& client, std::string_view step)> on_step;
  /// Called when a request has released a lock that could keep a client waiting for ever.
  std::function<void(sim::Node& client)> on_release;
  KeyShapes plain_keys;  // Nobody waits for these.

  void on_request(const Event& event, Env& client);
  void on_answer(const Event& event, Env& client);
  /// The client's process has ended, or it starts a new one.
  void on_exit(const sim::Node& client);
  WatchedLock& reported(const std::string& lock) { return locks_[{std::nullopt, lock}]; }

  const std::map<Name, WatchedLock>& locks() const { return locks_; }
  bool is_in_attempt(const sim::Node& client) const;
  /// Whether nobody has got a reported lock that was wanted by then.
  bool has_unserved_report(WorldTime time) const;
  /// The attempts since `healed` at locks that nobody has got since then, if they still go on and
  /// no lease will end the wait.
  std::vector<LockAttempt> stuck_attempts(const EventLog& log, WorldTime healed,
                                          WorldTime now) const;
  /// Whether clients keep asking for a lock that no running process is known to hold. Unlike
  /// stuck_attempts, it does not wait for an attempt after the faults.
  bool has_abandoned_lock(WorldTime healed, WorldTime now) const;
  /// How long the clients of a periodic job need to show that they are stuck; zero without one.
  Duration time_for_slow_waiters() const;

 private:
  bool can_be_stuck(const LockOperation& lock) const;
  void note_success(const Event& event, const LockOperation& lock, Env& client);
  void note_turn(const LockOperation& operation, WatchedLock& lock, sim::Node& client) const;

  std::map<Name, WatchedLock> locks_;
  /// The locks that each unanswered event is known to ask for.
  std::map<std::size_t, std::vector<Name>> requested_;
};

}  // namespace lockstep::locks
