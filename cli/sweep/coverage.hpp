#pragma once
// What a sweep did not test: a lock that passed may break there.

#include <string>
#include <vector>

#include "cli/sweep/job.hpp"

namespace lockstep {

/// Sentences, such as "nobody read: the lock was only taken for writing".
/// Empty for runs that a campaign's file held already, in part: it does not tell of these.
std::vector<std::string> gaps_of(const FinishedSweep& sweep);

}  // namespace lockstep
