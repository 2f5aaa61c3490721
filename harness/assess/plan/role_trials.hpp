#pragma once
// The trials whose victim is chosen by its role at the lock. A fault at a point hits the client
// that is there, and so never a waiter that is asleep, or a peer that has only voted.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Both runs are without faults, and `crowded` has enough clients to form a queue.
std::vector<Trial> role_trials(const Outcome& observed, const Outcome& crowded,
                               const Profile& profile);

}  // namespace lockstep::assess
