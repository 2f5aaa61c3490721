#pragma once
// ApplicationLog::statements, which is a view of an application's Redis and SQL events.

#include "core/events.hpp"
#include "programs/locks/grants.hpp"

namespace lockstep::deployment {

/// Fills in the statements and EventLog::statements. `locks` says which keys are locks.
void add_statements(const locks::InferredLocks& locks, EventLog& log, ApplicationLog& application);
/// The same hold, with indices of statements in place of those of events.
InferredHold hold_in_statements(InferredHold hold, const EventLog& log);

}  // namespace lockstep::deployment
