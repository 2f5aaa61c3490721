#include "harness/assess/findings.hpp"

#include <algorithm>
#include <utility>

#include "checker/check_result.hpp"
#include "core/program_error.hpp"
#include "core/violation.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/run.hpp"
#include "harness/shrink.hpp"

namespace lockstep::assess {
namespace {

void keep_first(std::string& kept, const std::string& text) {
  if (kept.empty()) kept = text;
}

/// Versions that lack something, with those that save the most first.
std::vector<Scenario> reductions_of(const Scenario& scenario, const LockType& type) {
  std::vector<Scenario> smaller;
  if (scenario.faults.size() > 1 && !type.is_cluster) {
    smaller.push_back(scenario);
    smaller.back().faults.clear();
  }
  const std::string operations = "operations";
  const std::int64_t count = scenario.workload_settings.number(operations);
  for (Scenario& one : smaller_by_one(scenario)) {
    if (one.workload_settings.number(operations) == count) smaller.push_back(std::move(one));
  }
  for (std::int64_t fewer = 1; !type.is_program && fewer <= 8; fewer *= 2) {
    if (count != 0 && fewer >= count) break;
    smaller.push_back(scenario);
    smaller.back().workload_settings.put(operations, fewer);
  }
  std::erase_if(smaller, [](const Scenario& one) { return !problems_of(one).empty(); });
  // The clients of a cluster are alike, so removing any of them gives the same scenario.
  if (type.is_cluster) smaller.erase(std::unique(smaller.begin(), smaller.end()), smaller.end());
  return smaller;
}

/// A cluster's runs are slow, so the first step drops all that comes after the failure.
Scenario ending_at_failure(Scenario scenario, const Outcome& outcome, const Symptom& symptom) {
  const Verdict* const verdict = violation_of(outcome, symptom.property);
  if (verdict == nullptr || !verdict->at || !is_safety_property(verdict->property)) return scenario;
  const Record& record = outcome.record;
  const std::vector<Fault> faults = std::exchange(scenario.faults, {});
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto span = std::ranges::find(record.faults, i, &FaultSpan::fault);
    if (span != record.faults.end() && span->from <= *verdict->at)
      scenario.faults.push_back(faults[i]);
  }
  const Duration needed = *verdict->at - record.cluster.ready_at + 1s;
  scenario.duration =
      std::min<Duration>(scenario.duration, std::chrono::ceil<std::chrono::seconds>(needed));
  return scenario;
}

}  // namespace

TrialResult result_of(const Outcome& outcome, const Trial& trial, const LockType& type) {
  TrialResult result{.symptom = classify(outcome, trial, type),
                     .is_contended = outcome.stats.holds > 0 && !outcome.stats.uncontended,
                     .obstacle = outcome.gave_up,
                     .divergence = outcome.diverged,
                     .events = outcome.stats.events};
  const ApplicationLog& application = outcome.record.application;
  // An application without locks competes for its data.
  result.is_contended |= outcome.stats.holds == 0 && !application.invariants.empty();
  // The nodes of a cluster without clients or locks compete to be the leader.
  result.is_contended |= outcome.stats.holds == 0 && !outcome.record.cluster.groups.empty() &&
                         !cluster_facts_of(outcome.scenario).has_separate_clients();
  // A plugin's run has no record, but its statistics count the faults.
  const bool was_injected = outcome.scenario.faults.empty() || !outcome.record.faults.empty() ||
                            outcome.stats.faults_in_hold > 0;
  result.is_conclusive = was_injected && outcome.gave_up.empty() && tested_safety(outcome.verdicts);
  const auto open =
      std::ranges::find(application.invariants, Status::unknown, &InvariantResult::status);
  if (open != application.invariants.end() && outcome.gave_up.empty()) {
    result.is_conclusive = false;
    result.obstacle = "the invariant \"" + open->name + "\" could not be checked: " + open->values;
  }
  for (std::size_t i = 0; i < trial.episode_faults.size(); ++i) {
    if (std::ranges::count(outcome.record.faults, trial.episode_faults[i], &FaultSpan::fault) > 0) {
      result.episodes.push_back(trial.conditions[i]);
    }
  }
  const auto error = std::ranges::find_if(
      outcome.program_errors, [](const ProgramError& one) { return !one.server || !one.fatal; });
  if (error == outcome.program_errors.end() || error->text.empty()) return result;
  result.program_error = application.is_deployment ? error->node + ": " + error->text : error->text;
  return result;
}

void Findings::add(const Trial& trial, const TrialResult& result) {
  ++runs;
  events += result.events;
  saw_contention = saw_contention || result.is_contended;
  keep_first(obstacle, result.obstacle);
  keep_first(divergence, result.divergence);
  const Condition& main = trial.conditions.front();
  if (!result.program_error.empty())
    keep_first(excused_error, std::string(main.summary) + ": " + result.program_error);
  for (const Condition& one : trial.episode_faults.empty() ? std::vector{main} : result.episodes) {
    if (result.is_conclusive && !has_tested(one)) tested.push_back(one);
  }
  if (!result.symptom) return;
  const Symptom& symptom = *result.symptom;
  auto known = std::ranges::find_if(list, [&](const Finding& finding) {
    const bool same_sort =
        (finding.symptom.kind == FindingKind::bug) == (symptom.kind == FindingKind::bug);
    return same_sort && finding.symptom.id == symptom.id;
  });
  if (known == list.end()) known = list.insert(known, {symptom, trial});
  if (shows_more_damage(symptom, known->symptom)) *known = {symptom, trial, known->runs};
  ++known->runs;
}

bool Findings::has_bug() const {
  return std::ranges::any_of(
      list, [](const Finding& finding) { return finding.symptom.kind == FindingKind::bug; });
}

bool Findings::has_tested(const Condition& condition) const {
  return std::ranges::any_of(tested, [&](const Condition& one) { return one.covers(condition); });
}

Scenario shrink_finding(const Finding& finding, const LockType& type,
                        const std::function<std::optional<Outcome>(const Scenario&)>& run) {
  Scenario smallest = finding.trial.scenario;
  if (const std::optional<Outcome> whole = type.is_cluster ? run(smallest) : std::nullopt) {
    Scenario shorter = ending_at_failure(smallest, *whole, finding.symptom);
    const std::optional<Outcome> outcome = shorter == smallest ? std::nullopt : run(shorter);
    if (outcome && classify(*outcome, finding.trial, type) == finding.symptom) {
      smallest = std::move(shorter);
    }
  }
  for (bool shrunk = true; shrunk;) {
    shrunk = false;
    for (Scenario& candidate : reductions_of(smallest, type)) {
      const std::optional<Outcome> outcome = run(candidate);
      if (!outcome) return smallest;
      shrunk = classify(*outcome, finding.trial, type) == finding.symptom;
      if (!shrunk) continue;
      smallest = std::move(candidate);
      break;
    }
  }
  return smallest;
}

}  // namespace lockstep::assess
