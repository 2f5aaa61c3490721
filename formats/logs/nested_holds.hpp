#pragma once
// Detects a host that acquires a lock that it already holds. This is either one reentrant holder or
// two holders on the same host.

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Adds an ambiguity for the first nested hold whose lines name no thread or worker.
void report_nested_holds(LockLog& log);

}  // namespace lockstep
