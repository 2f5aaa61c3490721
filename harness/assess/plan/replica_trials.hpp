#pragma once
// The trials in which the replicas of a program differ: in their time zone, or in their version.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// `observed` is a run without faults.
std::vector<Trial> replica_trials(const Outcome& observed, const Profile& profile);

}  // namespace lockstep::assess
