#pragma once
// Resolves what a single line leaves unclear about its lock, such as how many words the name has.

#include "formats/logs/event_log.hpp"

namespace lockstep {

/// Adds a note for each assumption. The hosts must be resolved.
void resolve_lock_names(LogEvents& log);

/// Matches a PID file, a path in a directory that hosts do not share, and "local lock".
bool mentions_local_lock(std::string_view text);

}  // namespace lockstep
