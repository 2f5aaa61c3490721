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

/// Returns a probe in which the holder stays dead until a waiter has taken over.
Trial takeover_probe(const Profile& profile, const LockType& type);

/// Returns the probe's run with the waiter paused after each of these commands, so that a second
/// waiter finds the same stale lock.
std::vector<Trial> paused_takeovers(const Profile& profile, const LockType& type,
                                    const std::vector<Moment>& commands);

/// Returns crashes with slow links, and connection resets with pauses.
std::vector<Trial> pairs_of_faults(const Profile& profile, const LockType& type,
                                   std::uint64_t repetition);

}  // namespace lockstep::assess
