#pragma once
// A machine that takes a lock that it holds: one holder that enters again, or two on one machine.

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Doubts the first such hold whose lines name no thread or worker that would settle it.
void doubt_nested_holds(LockLog& log);

}  // namespace lockstep
