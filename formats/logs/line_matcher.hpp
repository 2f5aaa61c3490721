#pragma once
// Finds the pattern of a log entry: the user's, a known program's, or else a proposed one.

#include <array>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "formats/logs/event_log.hpp"
#include "formats/logs/log_options.hpp"
#include "formats/logs/records/log_entries.hpp"

namespace lockstep {

/// Everything is text or a time as it is in the line, so that a cache can find it in other lines.
struct MatchedLine {
  enum Text : std::uint8_t {
    host,
    process,
    thread,
    who,
    key,
    topic,
    token,
    lease,
    qualifier,
    message_id,
    scope,
    text_count
  };
  enum Time : std::uint8_t { own, wrapper, until, time_count };

  const EventPattern* pattern = nullptr;
  std::array<std::string, text_count> text{};
  std::array<std::optional<Timestamp>, time_count> time{};
  bool shared = false;
  bool message_sent = false;
  bool host_is_file = false;
  bool cacheable = true;
  std::vector<std::string> more_keys{};
  std::string message{};  // only if it matches no pattern
};

class LineMatcher {
 public:
  LineMatcher(const LogOptions& options, LogEvents& log);

  /// `text` is the entry's raw text, with its timestamps rewritten if there is a --time-format.
  MatchedLine match(const LogEntry& entry, std::string_view text, LogRecord record);

  /// Returns the one copy of a pattern that the log keeps.
  const EventPattern* intern(EventPattern pattern);

 private:
  using Message = std::pair<const KnownProgram*, const LinePattern*>;

  void match_lines(std::string_view text, const LogRecord& record, MatchedLine& line);
  bool match_messages(std::string_view text, const LogRecord& record, MatchedLine& line);
  /// Returns whether the line may deny the user's pattern. It is then unknown, unless a later
  /// pattern matches it.
  bool reject_if_negated(const LinePattern& pattern, const LockEvent& event,
                         const LogRecord& record, MatchedLine& line);
  void guess(LogRecord record, MatchedLine& line);
  void set_names(const LockEvent& event, MatchedLine& line) const;
  std::vector<std::size_t> candidates(std::string_view message, std::string_view text) const;

  const LogOptions& options_;
  LogEvents& log_;
  std::vector<Message> messages_;
  std::unordered_map<std::string_view, std::vector<std::size_t>> by_keyword_;
  std::set<std::string, std::less<>> owners_;
  std::size_t user_messages_ = 0;  // the first ones in messages_
  bool depends_on_digits_ = false;
  bool user_names_lock_ = false;
};

}  // namespace lockstep
