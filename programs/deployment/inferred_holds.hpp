#pragma once
// Puts the grants that an application's events show into the record, for the checkers.

#include <vector>

#include "programs/locks/grants.hpp"
#include "programs/locks/lock_watch.hpp"

namespace lockstep::deployment {

/// Adds beliefs, their operations and ApplicationLog::holds. If the program has reported its holds
/// itself, it only finds their grants. `log` must have its statements and grants.
void add_holds(const std::vector<locks::LockAttempt>& stuck, EventLog& log, Record& record);

}  // namespace lockstep::deployment
