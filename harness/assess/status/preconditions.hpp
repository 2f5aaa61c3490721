#pragma once
// Whether a trial of real programs could have failed. core/fault_table.hpp has each precondition.

#include <vector>

#include "checker/usage/lock_use.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// One value for each attempt of the trial.
std::vector<bool> preconditions_met(const Trial& trial, const TrialRun& run);

/// Whether a call met a fault that makes calls fail. It is true for any other fault.
bool was_met_by_call(const FaultSpan& fault, const Record& record);

/// Whether the replicas of both versions used the store or the lock while the versions were mixed.
bool have_both_versions_worked(const Record& record);

/// Whether one client asked for a lock that another one has reported.
bool had_rival_attempt(const Record& record);

/// False for readers alone, or for too few clients of a semaphore. They cannot break the lock.
/// With the name of a lock without its IDs, only the holds of that lock count.
bool has_reached_limit(const Record& record, std::string_view family = {});

}  // namespace lockstep::assess
