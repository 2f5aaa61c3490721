#pragma once
// The control runs that come before an accusation.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "harness/contained.hpp"

namespace lockstep::assess {

/// The same length without any fault, on several seeds. A fault may only have shifted the timing.
std::vector<Scenario> without_faults(Scenario scenario, std::uint64_t seeds);

/// Checks the initial state, and then sends one request at a time. Without a load, one replica
/// runs.
Scenario one_at_a_time(const Outcome& failed);

/// Withdraws the accusation for each lock that was left behind, but also stays in a run without
/// faults. The first runs may have missed the path on which the design keeps it. Returns true if it
/// has changed the outcome, whose other failures still count.
bool excuse_locks_kept_by_design(Outcome& failed,
                                 const std::function<Outcome(const Scenario&)>& run);

/// Returns an invariant that the run violates, if none of those has `passed` in any run or passes
/// in a control run. The check itself may then be wrong.
std::optional<InvariantResult> check_that_never_passes(
    const Outcome& failed, const std::set<std::string>& passed,
    const std::function<Outcome(const Scenario&)>& run);

}  // namespace lockstep::assess
