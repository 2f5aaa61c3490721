#pragma once
// Shrinks a failure under many faults to a few single messages and events. Removing an early fault
// changes all that follows, so this first looks for a run that fails early.

#include <functional>
#include <optional>
#include <vector>

#include "core/fault_kinds.hpp"
#include "core/outcome.hpp"

namespace lockstep::assess {

struct FailingRun {
  /// The smallest run so far.
  std::function<const Outcome&()> outcome;
  /// When that run fails, counted as its duration is. Nothing if only its end shows the failure.
  std::function<std::optional<Duration>()> time_of_failure;
  /// Runs the scenario, and makes it the smallest run if it has the same failure.
  std::function<bool(Scenario)> keep;
};

/// `lease` is zero if it is unknown. If the failure needs many faults of messages, this also tries
/// other runs, with a few of `message_faults` at their first messages.
void shrink_storm(const FailingRun& run, Duration lease,
                  const std::vector<FaultKindId>& message_faults);

/// Replaces the noise of the network by one fault for each datagram that it has hit until then.
/// The run stays the same, unless that noise has also hit a connection.
Scenario with_single_messages(const Outcome& outcome, WorldTime until);

}  // namespace lockstep::assess
