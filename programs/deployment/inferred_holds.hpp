#pragma once
// Puts the grants that an application's events show into the record, for the checkers.

#include <vector>

#include "programs/deployment/lock_watch.hpp"
#include "programs/events/grants.hpp"

namespace lockstep::deployment {

/// Adds beliefs, their operations and ApplicationLog::holds. If the program has reported its holds
/// itself, it only finds their grants. `log` must have its statements.
void add_holds(const std::vector<events::Grant>& grants, const std::vector<LockAttempt>& stuck,
               const EventLog& log, Record& record);

}  // namespace lockstep::deployment
