#pragma once
// The runs that find the groups of loads, and the trials at each group's points.

#include <functional>
#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/load_groups.hpp"

namespace lockstep::assess {

/// Whether the user asked for groups, and the test has enough loads and faults to gain from them.
bool may_group_loads(const Outcome& observed, const FaultSelection& selection);

/// A run with one request at a time, for load_groups_of.
Trial serial_probe(const Outcome& observed);
/// A run for each group, with its loads alone.
std::vector<Trial> group_probes(const Outcome& observed, const std::vector<LoadGroup>& groups);
bool is_usable_for_groups(const Outcome& probe);
/// Stores the points of one of group_probes in its group.
const Observation& observe_group(const Outcome& probe, std::vector<LoadGroup>& groups);

using TrialsByRule = std::vector<std::vector<Trial>>;
/// The trials of all groups, and those that remain for `whole`. Removes the groups without points.
TrialsByRule trials_of_groups(Observation& whole, std::vector<LoadGroup>& groups,
                              const std::function<TrialsByRule(const Observation&)>& trials_of);

}  // namespace lockstep::assess
