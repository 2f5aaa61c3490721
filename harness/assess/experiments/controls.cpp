#include "harness/assess/experiments/controls.hpp"

#include <algorithm>

#include "checker/usage/left_locks.hpp"
#include "checker/violation.hpp"
#include "core/scenario.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/status/data_evidence.hpp"

namespace lockstep::assess {

std::vector<Scenario> without_faults(Scenario scenario, std::uint64_t seeds) {
  // The time in which no node ran is no part of the length.
  for (const Fault& fault : std::exchange(scenario.faults, {})) {
    if (fault.detail == all_idle_detail)
      scenario.duration = std::max<Duration>(scenario.duration - Duration(fault.amount), 1s);
  }
  std::vector<Scenario> controls(seeds, scenario);
  for (std::size_t i = 0; i < controls.size(); ++i) controls[i].seed += i;
  return controls;
}

Scenario one_at_a_time(const Outcome& failed) {
  Scenario control = without_faults(failed.scenario, 1).front();
  control.programs.traffic = TrafficPattern::serial;
  control.programs.preempts = false;
  if (failed.record.application.requests.empty()) control.clients = 1;
  control.duration *= 2;
  return control;
}

bool excuse_locks_kept_by_design(Outcome& failed,
                                 const std::function<Outcome(const Scenario&)>& run) {
  if (violation_of(failed, "no-left-lock") == nullptr || failed.record.faults.empty()) return false;
  ProgramRun& programs = failed.scenario.programs;
  bool has_excused = false;
  while (const std::optional<LeftLock> left = find_left_lock(failed.record, programs)) {
    Scenario control = without_faults(failed.scenario, 1).front();
    control.duration = std::max<Duration>(control.duration, left->until.time_since_epoch() + 1s);
    if (!keeps_by_design(run(control).record, left->lock)) return has_excused;
    std::erase(programs.released_locks, without_ids(left->lock));
    has_excused = true;
  }
  std::erase_if(failed.verdicts, [](const Verdict& one) { return one.property == "no-left-lock"; });
  return true;
}

std::optional<InvariantResult> check_that_never_passes(
    const Outcome& failed, const std::set<std::string>& passed,
    const std::function<Outcome(const Scenario&)>& run) {
  std::vector<InvariantResult> violated = failed.record.application.invariants;
  std::erase_if(violated,
                [](const InvariantResult& one) { return one.status != Status::violated; });
  const auto has_one_of = [&](const std::set<std::string>& names) {
    return std::ranges::any_of(
        violated, [&](const InvariantResult& one) { return names.contains(one.name); });
  };
  const auto passes_in = [&](const Scenario& control) {
    return has_one_of(evidence_of(run(control).record).passed_invariants);
  };
  if (violated.empty() || has_one_of(passed)) return std::nullopt;
  // Most invariants pass in the initial state, or after the first request.
  if (const auto& requests = failed.record.application.requests; !requests.empty()) {
    Scenario brief = one_at_a_time(failed);
    brief.duration = std::chrono::ceil<std::chrono::milliseconds>(
        std::max<Duration>(requests.front().sent - failed.record.cluster.ready_at, 0s) + 200ms);
    if (passes_in(brief)) return std::nullopt;
  }
  if (passes_in(one_at_a_time(failed))) return std::nullopt;
  // An invariant about the final state may need all replicas and requests.
  constexpr std::uint64_t seeds = 3;
  if (std::ranges::any_of(without_faults(failed.scenario, seeds), passes_in)) return std::nullopt;
  return violated.front();
}

}  // namespace lockstep::assess
