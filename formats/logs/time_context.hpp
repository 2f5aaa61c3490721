#pragma once
// What lines about anything say of the times of those that tell of locks: how long a log goes on,
// which comes first in 5/12/24, and that summer time ended.

#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Adds such lines of this file to its events, as LockAct::speaks, and puts what stands behind the
/// end of summer time an hour later. `among_others`: there are other files.
void hear_other_lines(LockLog& log, std::size_t file, std::string_view text, bool among_others);

/// Where the logs of two hosts are of different hours, neither tells what its host did while the
/// other one held a lock: a doubt. Takes away what hear_other_lines added. `files` are the names of
/// Place::file.
void doubt_silent_hosts(LockLog& log, const std::vector<std::string>& files);

}  // namespace lockstep
