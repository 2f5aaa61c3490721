#include "harness/assess/plan/group_trials.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "core/program_settings.hpp"
#include "core/violation.hpp"
#include "harness/assess/plan/point_rules.hpp"

namespace lockstep::assess {
namespace {

/// An invariant may rely on all loads, so a run that changes them accuses nobody.
Trial probe_of_loads(const Outcome& observed, std::string_view setting, std::string value) {
  Trial probe{.scenario = observed.scenario,
              .conditions = {conditions::contention},
              .is_probe = true,
              .is_silent = true,
              .is_optional = true};
  probe.scenario.lock_settings.put(setting, std::move(value));
  return probe;
}

}  // namespace

bool may_group_loads(const Outcome& observed, const FaultSelection& selection) {
  const EventLog* const log = observed.record.events.get();
  const auto is_selected = [&](const PointRule& rule) { return selection.has(rule.condition); };
  return has_flag(observed.scenario.lock_settings, group_loads_setting) && log != nullptr &&
         log->loads.size() > loads_per_group && std::ranges::any_of(point_rules(), is_selected);
}

Trial serial_probe(const Outcome& observed) {
  constexpr Duration time_per_load = 300ms;
  Trial probe = probe_of_loads(observed, traffic_setting, std::string(traffic::serial));
  probe.scenario.duration += time_per_load * std::ssize(observed.record.events->loads);
  return probe;
}

std::vector<Trial> group_probes(const Outcome& observed, const std::vector<LoadGroup>& groups) {
  std::vector<Trial> probes;
  probes.reserve(groups.size());
  for (const LoadGroup& group : groups)
    probes.push_back(probe_of_loads(observed, active_loads_setting, group.loads));
  return probes;
}

bool is_usable_for_groups(const Outcome& probe) {
  return probe.gave_up.empty() && probe.failure.empty() && !first_violation_of(probe) &&
         std::ranges::count(probe.record.application.invariants, Status::unknown,
                            &InvariantResult::status) == 0;
}

const Observation& observe_group(const Outcome& probe, std::vector<LoadGroup>& groups) {
  const std::string loads = probe.scenario.lock_settings.text(active_loads_setting);
  Observation& seen = std::ranges::find(groups, loads, &LoadGroup::loads)->seen;
  seen = {probe.scenario, points_of(probe.record)};
  return seen;
}

TrialsByRule trials_of_groups(Observation& whole, std::vector<LoadGroup>& groups,
                              const std::function<TrialsByRule(const Observation&)>& trials_of) {
  std::erase_if(groups, [](const LoadGroup& group) { return group.seen.points.empty(); });
  distribute_points(whole, groups);
  TrialsByRule lists = trials_of(whole);
  for (const LoadGroup& group : std::views::reverse(groups)) {
    const TrialsByRule own = trials_of(group.seen);
    for (std::size_t rule = 0; rule < lists.size(); ++rule)
      lists[rule].insert(lists[rule].begin(), own[rule].begin(), own[rule].end());
  }
  return lists;
}

}  // namespace lockstep::assess
