#pragma once
// Clock faults that matter only if a holder works until its lease is about to end.

#include "harness/injection/aim.hpp"

namespace lockstep::aim {

/// Makes some work take longer than the lease, so that the lease must be renewed more than once.
void outlast_lease(Scenario& scenario);

/// Changes the scenario's clock jumps to set the holder's wall clock back during long work. A lock
/// that trusts this clock then stops too late.
void set_clock_back_during_hold(Scenario& scenario);

/// Changes the scenario's drift to slow the clients' clocks and speed up the servers' clocks, and
/// makes the work fill the lease. A lock without a drift allowance then stops too late.
void drift_clocks_during_hold(Scenario& scenario);

}  // namespace lockstep::aim
