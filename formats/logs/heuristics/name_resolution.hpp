#pragma once
// Resolves names that a single line leaves unclear: whether "Scheduler" is the owner, how many
// words a lock's name has, and whether two files describe the same owner.

#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Adds a note for each assumption, and an ambiguity for anything that cannot be resolved. Events
/// from several files must already have their hosts and final times.
void resolve_names(LockLog& log);

/// Treats "releasing orders" as a release, unless a later line says that it failed. In that case
/// the lock may or may not be free. The events must be sorted by time.
void resolve_pending_releases(std::vector<LockEvent>& events);

}  // namespace lockstep
