#pragma once
// Repeats a failing run with one thing changed, to find the faults that it needs and to verify a
// fix. diagnose() reads the results from Outcome::counterfactuals.

#include <functional>
#include <optional>
#include <string>

#include "core/outcome.hpp"
#include "harness/directed/experiments.hpp"

namespace lockstep {

/// The scenario with a fix that its author knows.
struct KnownFix {
  Scenario scenario;
  std::string text;     // full sentences
  std::string command;  // runs `scenario`
};

/// Returns the user's command with this lock in it, or an empty text if there is no such command.
using CommandWithLock = std::function<std::string(const std::string& lock)>;

/// Reduces the faults to a set that still causes the explained failure, and adds a counterfactual
/// for each fault that it decided. Needs at most about 12 runs of real programs, or 50 others.
/// It then tests the cause of a broken invariant.
void find_needed_faults(Outcome& outcome);
/// The same, for a caller that has some of those runs already.
void find_needed_faults(Outcome& outcome, directed::Experiments& runs);

/// Runs the known fix, or else fencing if the diagnosis recommends it, and adds the result. Its
/// Counterfactual::change is the command that runs the fix, or is empty. `again` may be null.
void try_fixes(Outcome& outcome, const std::optional<KnownFix>& known,
               const CommandWithLock& again);

}  // namespace lockstep
