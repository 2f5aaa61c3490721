#pragma once
// What each type of lock must tolerate.

#include <cstdint>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "findings/conditions.hpp"

namespace lockstep::assess {

/// What is known about the lock, and decides what counts as a bug.
struct LockType {
  GrantLifetime lifetime = GrantLifetime::lease;
  Duration lease{};
  bool lease_is_known = false;  // it was given, seen or measured, and is not just the default
  bool has_deadline = false;    // a holder stops by its own clock before the lease can expire

  // The rest is about real programs, which declare nothing.
  bool is_program = false;
  Duration tolerated_delay{};  // No lease is assumed to be as short as this.
  bool hides_grants = false;   // It reports holds, but its requests do not show their grants.
  bool has_simulated_service = false;
  std::vector<std::string> durable_servers{};  // They keep what they have committed.
  bool renews = false;                         // A holder extends its lease while it works.

  /// The catalog has a lock without this one's defect, so trusting a client's clock is avoidable.
  bool has_corrected_lock = false;
  Duration lease_error{};  // A lease that was measured may be shorter by this much.
  /// The user has accepted `client-crash`, so a lock without a lease may stay taken after one.
  bool may_outlive_holder = false;
};

Allowance allowance_of(const Condition& condition, GrantLifetime lifetime);

/// The condition that a fault in a run of real programs stands for.
Condition condition_of(const Outcome& outcome, const FaultSpan& fault, const LockType& type);

/// The conditions of a model's run whose faults no plan chose. They allow at least as much as a
/// plan's would, so that an unusual fault leads to no false bug.
std::vector<Condition> conditions_in(const Outcome& outcome, const LockType& type);

/// The longest time for which the fault may have held something up.
Duration delay_of(const Outcome& outcome, const FaultSpan& fault);

}  // namespace lockstep::assess
