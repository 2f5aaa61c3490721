#pragma once
// The trials whose victim is chosen by its role at the lock. A fault at a point hits the client
// that is there, and so never a waiter that is asleep, or a peer that has only voted.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Crashes the waiter that has this role, if a run without faults had one.
std::vector<Trial> trials_of_waiter(Victim role, const Outcome& observed, const Profile& profile);

/// Pauses an attempt that begins during one hold until the next hold has begun. Clients that try
/// only now and then never come at those times, so two of them are restarted to do so.
std::vector<Trial> trials_of_late_rival(const Outcome& observed, const Profile& profile);

/// Restarts the holder's peers during its hold, so that they forget what they have not stored.
std::vector<Trial> trials_of_voters(const Outcome& observed, const Profile& profile);

}  // namespace lockstep::assess
