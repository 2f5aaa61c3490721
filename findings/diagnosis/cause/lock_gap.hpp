#pragma once
// Finds why no lock kept two units of work apart.

#include "checker/usage/lock_operations.hpp"
#include "findings/diagnosis/cause/cause.hpp"

namespace lockstep {

/// The part of a unit that a lock should have covered.
struct GuardedSpan {
  const Unit* unit = nullptr;
  WorldTime from{};
  WorldTime to{};
  const Event* first = nullptr;  // null for a hold that the program reported
  const Event* last = nullptr;
};

/// Sets the mechanism and its facts, unless the events do not show it.
void find_lock_gap(const FailedRun& run, const GuardedSpan& a, const GuardedSpan& b, Cause& cause);

/// The unit's first event after `acquire` that releases the lock, or tries to. Null if it has none.
const Event* release_in(const Unit& unit, const Event& acquire, const std::string& lock);

/// False if the programs release their holds, but nobody ever removes or renews this key. It may
/// then be a throttle. A leader renews its lease, and keeps it across many holds.
bool may_be_behind_holds(const FailedRun& run, const std::string& key);

}  // namespace lockstep
