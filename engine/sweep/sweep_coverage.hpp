#pragma once
// Finds what a sweep did and did not test. A lock that passed may still fail in what was not
// tested.

#include <string>
#include <vector>

#include "engine/sweep/sweep_job.hpp"

namespace lockstep {

/// Returns one phrase for each untested situation. Empty for a resumed campaign, because its file
/// does not store the counts that this needs.
std::vector<std::string> coverage_gaps(const FinishedSweep& sweep);

/// "pause, client-crash, ...".
std::string tested_faults(const DrawOptions& options);

/// The faults that the user's --faults leaves out. Empty for the default fault set, because
/// coverage_gaps() names what that leaves out.
std::string untried_faults(const DrawOptions& options);

/// How to test more after a pass.
std::string next_steps(const FinishedSweep& sweep);

}  // namespace lockstep
