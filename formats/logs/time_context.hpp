#pragma once
// Uses lines that are not about locks to interpret timestamps. They show the period that a log
// covers, the order of day and month in 5/12/24, and the end of daylight saving time.

#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Adds such lines of this file as LockAct::other events. If there are other files
/// (`among_others`), also adds an hour to the times after the end of daylight saving time.
void add_time_context(LockLog& log, std::size_t file, std::string_view text, bool among_others);

/// Adds an ambiguity if two hosts' logs cover different hours, because neither shows what its host
/// did while the other held the lock. Removes the events that add_time_context added. `files` is
/// indexed by the events' file numbers.
void report_disjoint_time_ranges(LockLog& log, const std::vector<std::string>& files);

}  // namespace lockstep
