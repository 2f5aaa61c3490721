#pragma once
// What passes between the two stages of reading logs. The first (log_reader.hpp) turns lines into
// events by patterns. The second (holds/check_events.hpp) turns events into a history.

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "formats/logs/clock_skew_bounds.hpp"
#include "formats/logs/event_spool.hpp"
#include "formats/logs/known_programs.hpp"
#include "formats/logs/lock_event.hpp"
#include "formats/logs/timelines.hpp"

namespace lockstep {

struct EventPattern {
  enum class Origin : std::uint8_t { user, program, server, word, guess };

  LockAct act{};
  Origin origin{};
  std::string text{};  // with its prefix
  const KnownProgram* program = nullptr;
  bool reentrant = false;
  bool leadership = false;  // these five are as in Guess
  bool tentative = false;
  LockAct likely = LockAct::ignored;
  bool ends_wait = false;
  bool proceeds = false;
  const LinePattern* negated = nullptr;  // the user's pattern that these lines match and may deny

  /// Whether the names of the lock and the owner were found by their position in the message.
  bool guesses_names() const { return origin >= Origin::server; }
};

/// What the lines have in common that differ only in their time and token. Names are resolved once
/// for each kind of line, however long the log is.
struct LineKind {
  LockEvent first;
  const EventPattern* pattern = nullptr;
  std::uint32_t file = 0;  // index in LogEvents::files
  std::uint32_t timeline = 0;
  std::size_t count = 0;
  std::string example{};        // the first message, if it matches no pattern
  StoredEvent last{};           // of unrelated lines, only the last one matters
  std::string named_owner{};    // the owner that the message names, before names are resolved
  bool has_vague_name = false;  // another name may mean the same lock
  bool may_be_local = false;    // each host may have its own lock with this name
  /// Hashes of the host, process and owner as the line itself names them; 0 if it does not.
  std::array<std::size_t, 3> writer_names{};

  bool is_operation() const { return first.act < LockAct::ignored; }
};

struct LogFile {
  std::string path;
  std::size_t source = 0;  // Place::file
  std::size_t writer = 0;  // the first file of its rotated log, or else its own index
  bool skipped = false;
  std::size_t operations = 0;
  std::size_t unknown_lines = 0;  // those with a time
  std::vector<MessageLine> messages{};
};

struct LogEvents {
  std::vector<LogFile> files{};
  std::map<std::string, EventPattern> patterns{};
  std::deque<LineKind> kinds{};
  EventSpool events{};
  Timelines timelines{};
  HistoryFile report{};  // collects the notes and ambiguities
  std::size_t blocking_doubts = 0;

  /// Makes the result undecided unless there is an overlap, or with `even_an_overlap` in any case.
  void doubt(const std::string& why, bool even_an_overlap = false) {
    constexpr std::size_t most = 12;
    if (report.ambiguities.size() < most) report.ambiguities.push_back(why);
    if (even_an_overlap && blocking_doubts++ < most) {
      report.unsettled.push_back({.why = why, .everything = true});
    }
  }
};

}  // namespace lockstep
