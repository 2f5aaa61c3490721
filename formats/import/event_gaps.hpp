#pragma once
// Infers missing or ambiguous fields of an event from the other events in the file: its type, its
// process, its time, and the order of day and month.

#include <map>
#include <optional>
#include <string>

#include "formats/history/file.hpp"

namespace lockstep {

struct GapOptions {
  std::optional<bool> day_first{};             // the order in ambiguous dates
  std::map<std::string, std::string> words{};  // maps the file's words to known ones (--word)
};

/// Applies these rules, and adds a note to the file for each assumption:
/// - An unknown type is invoke if the process has no open call. Otherwise it is a reply.
/// - A reply without a known type is ok if its lock is released later. Otherwise an empty type is
///   info, and an unknown word is an error.
/// - A missing process is the owner's process, or the only process that fits.
/// - A missing time is the time of the previous event.
/// - In 5/12/26, the day comes first if another date proves it, or if the dates are then closer
///   together.
/// Fails if a field cannot be inferred. The error says how to provide it.
FileResult<void> fill_gaps(HistoryFile& file, const GapOptions& options = {});

/// The error for a field that cannot be inferred.
FileError unresolved_gap_error(const EventGap& gap);

}  // namespace lockstep
