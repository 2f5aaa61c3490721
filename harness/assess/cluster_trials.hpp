#pragma once
// The faults among servers or replicas that work together. Their messages depend on timing, so
// these faults aim at roles, and not at points.

#include <vector>

#include "harness/assess/fault_selection.hpp"
#include "harness/assess/profile.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Returns none if the programs have no cluster. The first list has the faults of the leader.
std::vector<std::vector<Trial>> cluster_trials(const Outcome& observed, const Profile& profile,
                                               const FaultSelection& selection);

}  // namespace lockstep::assess
