#pragma once
// What real programs did, as the diagnosis needs it: their commands with the replies, their
// operations on shared files, and their output.

#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// A command to a server of the lock, or a system call on a shared file.
struct Call {
  const Event* event = nullptr;
  WorldTime at{};         // when it was executed
  std::size_t entry = 0;  // index into Trace::entries
  std::string client{};

  /// The Redis key, the table, the file or the lock.
  std::string key() const;
  bool is_on_file() const { return event->protocol == Protocol::file; }
  bool is_read() const { return event->action == Event::Action::read; }
  bool is_error() const { return event->result.is_error(); }
  bool has_access(DataAccess::Kind kind) const;
  bool sets_expiry() const;
  /// Its first lock operation of this kind, or null.
  const LockOperation* lock_operation(LockOperation::Kind kind) const;
  /// It takes a lock only if the lock is free: SET NX, flock, an exclusive create.
  bool is_conditional() const;
  /// The reply is an error, or says that nothing was found or done.
  bool is_negative() const;
  bool has_same_request(const Call& other) const;
  bool has_same_reply(const Call& other) const;
};

/// In order of time. Omits requests to the protected resource, and connection setup. The outcome
/// must have a trace.
std::vector<Call> calls_in(const Outcome& outcome);

/// A line of evidence: "GET job -> (nil)".
StoryStep call_step(const Call& call, Importance importance, std::string mark = {});

/// A line that the programs printed more than once.
struct RepeatedLine {
  std::string text{};
  std::size_t count = 0;  // zero if no line was repeated
  std::size_t entry = 0;  // the first time, as an index into Trace::entries
};
/// Prefers the text after a line of the worker protocol, then lines that look like errors.
RepeatedLine repeated_line(const Outcome& outcome, WorldTime since);

}  // namespace lockstep::reports
