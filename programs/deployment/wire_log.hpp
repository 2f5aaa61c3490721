#pragma once
// Records the statements that the application sends to its services, with their replies.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "programs/deployment/lock_call.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

class WireLog {
 public:
  /// The attempts at one lock since it was last granted or renewed.
  struct Waiters {
    std::vector<std::size_t> attempts;  // indices of statements that were refused or are open
    WorldTime
        expiry{};  // of the current grant; zero if it has none, or if nobody is known to hold it
  };

  /// Called with a step such as "granted" when a client reaches it.
  std::function<void(Env& client, std::string_view step)> on_step;

  /// Returns null if the protocol is not known. This object must outlive the tap.
  std::unique_ptr<programs::Tap> tap(Env& client, const std::string& server,
                                     const std::string& protocol);

  const std::vector<WireStatement>& statements() const { return statements_; }
  /// One for each statement.
  const std::vector<LockCall>& calls() const { return calls_; }
  /// When each connection was closed.
  const std::map<std::uint64_t, WorldTime>& closed() const { return closed_; }
  /// The attempts since `healed` at locks that nobody has got since then, if they still go on and
  /// no lease will end the wait.
  std::vector<std::size_t> stuck_attempts(WorldTime healed, WorldTime now) const;

 private:
  class ConnectionTap;

  void note_reply(std::size_t index, Env& client);

  std::vector<WireStatement> statements_;
  std::vector<LockCall> calls_;
  std::map<std::uint64_t, WorldTime> closed_;
  std::map<std::string, Waiters> waiters_;  // by lock
  RedisScripts scripts_;
  std::uint64_t connections_ = 0;
};

/// Formats the bytes of any message between programs for the timeline.
std::string describe_message(std::string_view bytes);

}  // namespace lockstep::deployment
