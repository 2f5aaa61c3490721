#pragma once
// What a line leaves open, the lines beside it settle: whether "Scheduler" is who locks, how long
// the name of a lock is, and whether two files tell of one owner.

#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// What was assumed is noted; what can't be settled is a doubt. Events of several files have their
/// hosts and times by now.
void settle_names(LockLog& log);

/// "releasing orders" is a release unless it is said to have failed: then the lock may be free or
/// not. The events are in the order of their times.
void settle_releases(std::vector<LockEvent>& events);

}  // namespace lockstep
