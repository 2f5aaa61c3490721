#pragma once
// Finds protocol messages, such as {"holds": "job"}, in a program's output. docs/workers.md
// describes the protocol.

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace lockstep::protocols {

struct ProtocolMessage {
  enum class Kind : std::uint8_t { wants, holds, releases, released, lost, failed, unsure };

  Kind kind{};
  std::string lock{};
  std::string holder{};  // the thread or task, if the program names it
  std::uint64_t token = 0;
  std::optional<Duration> lasts{};
  std::string error{};  // the object and what is wrong with one of its fields; empty if nothing
  std::int64_t permits = 0;  // zero unless the lock is a semaphore
  bool is_shared = false;
};

struct OutputLine {
  std::string text;
  bool on_stderr = false;
  WorldTime at{};
  WorldTime resumed_at{};  // when the node last started or came out of a pause
};

/// Reads both output streams of one process, from its start to its end.
class ProtocolReader {
 public:
  /// The messages in a line. Ordinary text has none, and neither has a copy of a message that the
  /// other stream has already delivered.
  std::vector<ProtocolMessage> read(const OutputLine& line);

 private:
  bool is_quoted_source(const OutputLine& line);
  bool is_echo(const std::string& object, const OutputLine& line);

  enum class Expect : std::uint8_t { anything, python_source, node_source };
  std::array<Expect, 2> expect_{};  // on stdout and on stderr
  /// For each stream, when it delivered the messages that the other stream has not repeated yet.
  std::array<std::map<std::string, std::deque<WorldTime>>, 2> unrepeated_;
  std::set<std::string> locks_;  // that the program has wanted or held
};

/// Whether a line that is not a message resembles one of this kind, as `{'holds': 'job'}` does.
bool resembles(const std::string& line, ProtocolMessage::Kind kind);

}  // namespace lockstep::protocols
