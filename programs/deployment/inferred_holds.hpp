#pragma once
// Infers holds from the statements of a finished run. A hold lasts from the reply that granted the
// lock until the client sends its release. A client that never releases may be using the key as a
// marker, so its hold ends with the grant.

#include "core/record.hpp"
#include "programs/deployment/wire_log.hpp"

namespace lockstep::deployment {

/// Adds beliefs, their operations and ApplicationLog::holds. If the program has reported its holds
/// itself, it only finds their grants. `record` must have the statements, and `now` is its end.
void infer_holds(const WireLog& wire, WorldTime now, Record& record);

}  // namespace lockstep::deployment
