#pragma once
// Finds what a sweep did not test. A lock that passed may still fail there.

#include <string>
#include <vector>

#include "cli/sweep/job.hpp"

namespace lockstep {

/// Returns one sentence for each untested situation. Empty for a resumed campaign, because its file
/// does not store the counts that this needs.
std::vector<std::string> coverage_gaps(const FinishedSweep& sweep);

}  // namespace lockstep
