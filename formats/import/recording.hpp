#pragma once
// Normalizes a recorded history. Afterward it passes check_calls, or the error has a position in
// the file. Each assumption is added to the file's notes.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "formats/history/file.hpp"
#include "formats/import/event_gaps.hpp"

namespace lockstep {

struct RecordingOptions {
  bool keyed = false;                  // values are [key value]
  std::optional<std::int64_t> unit{};  // nanoseconds per unit of time
  GapOptions gaps{};                   // applied to each file separately
  bool sort_by_time = true;            // sort the events by time
  /// Returns true if the model accepts the event as it is. Its operation is then not renamed.
  std::function<bool(const Op&)> is_understood{};
};

/// Applies these rules:
/// - Values that are certainly [key value] are split.
/// - Times that look like Unix milliseconds or microseconds are converted.
/// - Synonyms such as lock and UNLOCK become acquire and release, unless the model knows them.
/// - An acquire or release that returned false has failed.
/// - If the file has numeric values, a number in quotes is a number too.
/// - If the file has no calls at all, each reply gets a call at the same time.
/// - If times decrease, the events are sorted by time.
FileResult<void> normalize_recording(HistoryFile& file, const RecordingOptions& options = {});

/// Returns the canonical name of an operation, or `f` itself if it is unknown.
std::string canonical_operation(std::string_view f);

/// Returns the index of the first event whose time is earlier than a previous event's. Ignores
/// events without a time.
std::optional<std::size_t> first_out_of_order(const History& history);

}  // namespace lockstep
