#pragma once
// How long a hold's lease is. Of simulated locks the scenario says it; a real program tells its
// service, in commands that the trace has.

#include "core/outcome.hpp"

namespace lockstep::reports {

/// Whether real programs were its clients: how long their leases are the scenario can only assume.
bool is_of_real_programs(const Scenario& scenario);

/// Zero: there is none, or nobody knows.
Duration lease_of(const Outcome& outcome, const Belief& hold);

}  // namespace lockstep::reports
