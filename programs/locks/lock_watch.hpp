#pragma once
// Watches an application's locks while it runs: the steps that faults can wait for, and the
// attempts that have had no success.

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/env.hpp"
#include "core/events.hpp"
#include "programs/locks/plain_keys.hpp"
#include "sim/node.hpp"

namespace lockstep::locks {

struct LockAttempt {
  const Event* event;
  std::string lock;
  Duration lease;
};

class LockWatch {
 public:
  /// Called with a step such as "granted" when a client reaches it.
  std::function<void(Env& client, std::string_view step)> on_step;
  KeyShapes plain_keys;  // Nobody waits for these.

  void on_request(const Event& event, Env& client);
  void on_answer(const Event& event, Env& client);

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
  /// The attempts at one lock since it was last granted or renewed.
  struct Waiters {
    std::vector<LockAttempt> attempts;
    WorldTime expiry{};  // of the current grant; zero if it has none, or if nobody holds it
    const sim::Node* holder = nullptr;
    std::uint64_t incarnation = 0;  // of the holder's process
  };
  using LockName = std::pair<std::string, std::string>;  // the database and the lock

  /// How often each client asks for one lock.
  struct Rhythm {
    std::map<std::string, WorldTime> last_attempts;  // by client
    std::vector<Duration> gaps;                      // the latest ones
    Duration period{};                               // zero if it is short
  };

  bool can_be_stuck(const LockOperation& lock) const;
  void note_rhythm(const Event& event, Rhythm& rhythm);
  Duration period_of(const LockName& lock) const;
  void note_success(const Event& event, const LockOperation& lock, Env& client);

  std::map<LockName, Waiters> waiters_;
  std::map<LockName, Rhythm> rhythms_;
  /// The locks that each unanswered event is known to ask for.
  std::map<std::size_t, std::vector<LockName>> requested_;
};

}  // namespace lockstep::locks
