#pragma once
// The trials in which a holder gets SIGTERM, and its child processes go on without it.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// A short run, because most programs leave no child. `observed` is a run without faults.
std::vector<Trial> orphan_trials(const Outcome& observed, const Profile& profile);

/// If processes were left at the end of that run, a longer one lets them outlast the lease.
std::vector<Trial> longer_orphan_trials(const Trial& trial, const Outcome& outcome,
                                        const Profile& profile);

}  // namespace lockstep::assess
