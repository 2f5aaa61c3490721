#pragma once
// Completes partial timestamps from their context, so that events from several files can be
// ordered. A timestamp may lack the year or the date, or have an ambiguous date such as 5/12.

#include <optional>
#include <string>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Applies these rules:
/// - A time of day that jumps back by more than half a day has passed midnight.
/// - A missing year or date is taken from the other files.
/// - 5/12/24 gets the order that another line of the file shows, or else the order that puts it
///   closest to the other files.
///
/// Adds a note for each assumption, and an ambiguity for anything that cannot be resolved. `files`
/// is indexed by the events' file numbers. `day_first`, if set, decides the order of 5/12/24.
void infer_dates(LockLog& log, const std::vector<std::string>& files,
                 std::optional<bool> day_first = {});

}  // namespace lockstep
