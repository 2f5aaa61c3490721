#pragma once
// The faults that `lockstep test` injects into a program, aimed with the help of its profile.

#include <vector>

#include "harness/assess/profile.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Returns one trial for each fault and moment. A budget may allow only a few dozen runs, so every
/// condition comes once before any is repeated. `repetition` selects the hold and varies lengths.
std::vector<Trial> single_faults(const Profile& profile, const LockType& type,
                                 std::uint64_t repetition);

/// Returns trials in which the holder crashes, and a waiter is paused while it takes over.
std::vector<Trial> pairs_of_faults(const Profile& profile, const LockType& type,
                                   std::uint64_t repetition);

}  // namespace lockstep::assess
