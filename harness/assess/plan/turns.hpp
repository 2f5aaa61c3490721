#pragma once
// What the runs without faults show about how clients take turns at a reported lock, as the
// settings of core/rival_settings.hpp.

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Whether a program that has ended may start again. An invariant or a load may count its runs.
bool may_supply_rivals(const Outcome& observed);

/// Whether the run ended before the lock had changed hands often enough for its points to recur.
bool lacks_turns(const Outcome& observed);

/// The longest time between two rivals. It lets one come within each lease.
Duration rival_interval_for(const LockType& type);

/// Sets the attempts, the period and the turns. A declared value of `turns` stays.
void add_learned_turns(Scenario& scenario, const Outcome& observed);

}  // namespace lockstep::assess
