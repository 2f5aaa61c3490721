#pragma once
// A history as it was read, with the place of every operation in its file.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/history.hpp"
#include "formats/text/file_error.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

/// What an event does not say, or says in a way that others must settle
/// (formats/import/event_gaps.hpp).
struct EventGap {
  enum class Of : std::uint8_t { type, process, time, date };
  std::size_t event = 0;  // its place in the history
  Of of{};
  std::string word{};     // of a type: what stands there
  std::int64_t swap = 0;  // of a date such as 5/12/26: ns to add where the day stands first
  Place at{};
};

/// What can't be put beside the rest, so that not even an overlap with it is certain.
struct Unsettled {
  std::optional<std::size_t> file{};  // its times: Place::file
  std::string key{};                  // without a file: this lock
  std::string why{};                  // one sentence
  bool everything = false;            // all files and all locks
};

struct HistoryFile {
  History history;            // Op::index is the place in this list, whatever the file said
  std::vector<Place> places;  // one per operation
  /// What was taken for what, where the file left it open: one sentence each.
  std::vector<std::string> notes{};
  /// Why it can't be said that no two held a lock at once, even where none are seen to: one
  /// sentence each.
  std::vector<std::string> ambiguities{};
  std::vector<Unsettled> unsettled{};
  /// Times are instants since 1970; the file tells them so many minutes east of UTC.
  std::optional<int> utc_offset_minutes{};
  /// Whose clock told the times of a process, where the file says so.
  std::map<std::int64_t, std::string> clocks{};
  /// What fill_gaps is to settle, and which stands first in the file's dates, where one says so.
  std::vector<EventGap> gaps{};
  DayOrder dates = DayOrder::settled;
  /// Arguments that `lockstep check` needs to decide what is ambiguous.
  std::vector<std::string> advice{};
  std::int64_t last_index = 0;  // as the file has it
};

/// Appends an event. Fails if the events have no times and their indexes are out of order.
FileResult<void> append_event(HistoryFile& file, Op op, Place at);

/// Adds a note, once.
void add_note(HistoryFile& file, std::string note);

/// The rules that every history keeps, whatever file it came from: a reply follows its call, is of
/// the same kind, and no process calls twice at once. Gives the first breach with its place.
/// The nemesis is free of them: its operations are reported as they happen.
FileResult<void> check_calls(const HistoryFile& file);

}  // namespace lockstep
