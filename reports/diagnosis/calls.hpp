#pragma once
// What real programs did, from the trace: their commands with the replies, their operations on
// shared files, and their output.

#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// A command to a server of the lock, or a system call on a shared file.
struct Call {
  WorldTime at{};         // when it was executed
  std::size_t entry = 0;  // index into Trace::entries
  std::string client{};
  std::string server{};              // empty for a file operation
  std::string request{};             // "SET job a1 NX", "flock(job.lock, LOCK_UN)"
  std::vector<std::string> words{};  // of the request; never empty, and the first is upper case
  std::string reply{};               // empty if there was none

  const std::string& verb() const { return words.front(); }
  /// The Redis key or the file name.
  std::string key() const;
  bool has_word(std::string_view upper_case) const;

  bool is_read() const;
  bool is_script() const;
  bool is_removal() const;
  /// It takes a lock only if the lock is free: SET NX, flock, an exclusive create.
  bool is_conditional() const;
  bool is_error() const;
  /// The reply is an error, or says that nothing was found or done.
  bool is_negative() const;
  /// "NOSCRIPT", "EAGAIN"; empty unless the reply is an error.
  std::string error_code() const;
};

/// In order of time. Omits requests to the protected resource, and connection setup.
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
