#pragma once
// The one place that decides the status of `lockstep check`, for every size of input and every
// format of output.

#include "cli/check/incident.hpp"

namespace lockstep {

/// Returns `found`, which is the model's result, unless it depends on the hosts' clocks, on the
/// order within one second, or on something that the files leave open. Sets the incident's skew.
Status decide_status(LoggedIncident& incident, Status found);

}  // namespace lockstep
