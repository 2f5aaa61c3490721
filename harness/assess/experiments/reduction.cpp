#include "harness/assess/experiments/reduction.hpp"

#include <algorithm>
#include <utility>

#include "checker/check_result.hpp"
#include "checker/usage/peers.hpp"
#include "checker/violation.hpp"
#include "core/cancellation.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"
#include "core/orphans.hpp"
#include "core/scenario.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/experiments/storm_shrinking.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/directed/load_shrinking.hpp"
#include "harness/plug_in.hpp"
#include "harness/shrink.hpp"

namespace lockstep::assess {
namespace {

/// Each finding has a reduction of its own until the test ends, and the shared runs keep more.
constexpr std::size_t most_remembered_bytes = std::size_t{16} << 20U;

/// Whether a rival comes along during a fault is partly luck.
constexpr int tries_alone = 3;
constexpr std::size_t most_single_removals = 32;

}  // namespace

Reduction::Reduction(const FailedTrial& failed, const LockType& type, const Bounds& bounds,
                     directed::Experiments& shared)
    : failed_(failed),
      type_(type),
      bounds_(bounds),
      symptom_(failed.symptom),
      scenario_(failed.run ? failed.run->outcome.scenario : failed.trial.scenario),
      runs_(shared, most_remembered_bytes, 1) {
  if (failed.run) runs_.add(best_.emplace(failed.run->outcome));
}

Outcome Reduction::run(const Trial& trial) {
  if (type_.is_program && trial.attempts.empty()) return runs_.run_one(trial.scenario);
  Outcome made = run_trial(trial, bounds_).outcome;
  if (type_.is_program && !CancellationScope::is_cancelled()) runs_.add(made);
  return made;
}

Outcome Reduction::outcome_of(const Scenario& scenario) {
  return type_.is_program ? runs_.run_one(scenario) : run_by_origin(scenario);
}

bool Reduction::keep(const Trial& trial) {
  if (CancellationScope::is_cancelled()) return false;
  Outcome made = run(trial);
  if (CancellationScope::is_cancelled()) return false;
  std::optional<Symptom> symptom = classify(made, failed_.trial, type_);
  if (!symptom) return false;
  // A control run may have named a model's risk, which its trial does not show.
  if (!type_.is_program && symptom->kind == FindingKind::risk) symptom->id = symptom_.id;
  const bool was_misnamed =
      type_.is_program && symptom_.kind == FindingKind::risk &&
      (symptom->kind == FindingKind::bug ||
       (symptom->kind == symptom_.kind && symptom->property == symptom_.property));
  if (*symptom != symptom_ && !was_misnamed) return false;
  symptom_ = *symptom;
  scenario_ = made.scenario;
  best_ = std::move(made);
  return true;
}

bool Reduction::keep(Scenario scenario) {
  return keep(Trial{.scenario = std::move(scenario)});
}

/// The first faults of a run repeat exactly without the later ones, so a binary search finds the
/// one with which it begins to fail. That one is then tried in a run of its own.
void Reduction::isolate_attempt() {
  const TrialRun& whole = *failed_.run;
  const Trial& trial = failed_.trial;
  const Record& record = whole.outcome.record;
  if (whole.attempts_of_faults.size() != record.faults.size() || trial.attempts.size() < 2) return;
  std::size_t passing = 0;
  std::size_t failing = record.faults.size();
  while (passing + 1 < failing) {
    const std::size_t count = (passing + failing) / 2;
    Scenario first_faults = whole.outcome.scenario;
    first_faults.faults.resize(count);
    const Duration until_next = record.faults[count].from - record.cluster.ready_at;
    first_faults.duration = std::max<Duration>(
        std::chrono::ceil<std::chrono::milliseconds>(until_next), trial.scenario.duration);
    (keep(std::move(first_faults)) ? failing : passing) = count;
  }
  if (failing < 2) return;
  Trial alone = trial;
  alone.attempts = {trial.attempts.at(whole.attempts_of_faults[failing - 1])};
  for (int tries = 0; tries < tries_alone && !keep(alone); ++tries) {
    alone.attempts.front().not_before += trial.pacing.gap + 300ms;
  }
}

/// Drops the faults and the time after a violation that has a time of its own.
void Reduction::end_at_failure() {
  const Outcome& outcome = *best_;
  const Verdict* const verdict = violation_of(outcome, symptom_.property);
  std::optional<WorldTime> at;
  if (verdict != nullptr && is_safety_property(verdict->property)) at = verdict->at;
  if (symptom_.property == program_error_property && !outcome.program_errors.empty())
    at = outcome.program_errors.front().at;
  if (!at) return;
  Scenario shorter = scenario_;
  shorter.faults.clear();
  for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
    const auto span = std::ranges::find(outcome.record.faults, i, &FaultSpan::fault);
    if (span != outcome.record.faults.end() && span->from <= *at) {
      shorter.faults.push_back(scenario_.faults[i]);
    }
  }
  const Duration needed = *at - outcome.record.cluster.ready_at + 1s;
  shorter.duration =
      std::min<Duration>(shorter.duration, std::chrono::ceil<std::chrono::seconds>(needed));
  if (shorter != scenario_) keep(std::move(shorter));
}

void Reduction::shrink_many_faults() {
  const auto hits_message = [](const Fault& fault) { return hits_one_message(fault.kind); };
  const bool has_many =
      failed_.trial.is_storm() || std::ranges::any_of(scenario_.faults, hits_message);
  // A risk keeps its faults, because its margin is their size.
  const bool may_name_messages = symptom_.kind == FindingKind::bug && !scenario_.faults.empty() &&
                                 failed_.trial.attempts.empty() &&
                                 (type_.is_program || needs_plug_in(scenario_));
  if ((!has_many && !may_name_messages) || (!best_ && !keep(scenario_))) return;
  if (!has_many && !has_datagrams(best_->record)) return;
  const auto time_of_failure = [this]() -> std::optional<Duration> {
    const Verdict* const verdict = violation_of(*best_, symptom_.property);
    if (verdict == nullptr || !verdict->at || !is_safety_property(verdict->property))
      return std::nullopt;
    return *verdict->at - best_->record.cluster.ready_at;
  };
  shrink_storm({[this]() -> const Outcome& { return *best_; }, time_of_failure,
                [this](Scenario one) { return keep(std::move(one)); }},
               type_.lease_is_known ? type_.lease : 0s, failed_.trial.message_faults);
}

/// A control that fails too shows that the failure needs no fault.
void Reduction::try_controls() {
  constexpr std::uint64_t seeds_for_a_bug = 3;
  for (Scenario& control :
       without_faults(scenario_, symptom_.kind == FindingKind::bug ? seeds_for_a_bug : 1)) {
    if (!scenario_.faults.empty()) keep(std::move(control));
  }
  // A pause destroys nothing. It may only have hastened a leak, which a longer run shows too.
  const auto is_pause = [](const Fault& fault) { return fault.kind == FaultKindId::pause; };
  if (type_.is_program && symptom_.kind == FindingKind::bug && !scenario_.faults.empty() &&
      symptom_.property == "deadlock-freedom" && std::ranges::all_of(scenario_.faults, is_pause)) {
    Scenario longer = without_faults(scenario_, 1).front();
    longer.duration *= 2;
    keep(std::move(longer));
  }
}

bool Reduction::shrink_load() {
  if (symptom_.property != "invariants") return false;
  const std::optional<Scenario> directed = directed::shrink_load(
      *best_, {type_.tolerated_delay, symptom_.kind != FindingKind::bug}, runs_);
  if (!directed || CancellationScope::is_cancelled()) return false;
  // It breaks the same invariant, even if it also shows two holders, which would name the finding.
  Outcome made = runs_.run_one(*directed);
  const std::optional<Symptom> symptom = classify(made, failed_.trial, type_);
  if (!symptom || symptom->kind != symptom_.kind) return false;
  if (symptom->property == symptom_.property) symptom_ = *symptom;
  scenario_ = *directed;
  best_ = std::move(made);
  return true;
}

/// Versions that lack something, with those that save the most first.
std::vector<Scenario> Reduction::smaller_scenarios() const {
  std::vector<Scenario> smaller;
  // If a change lost an idle pause, the programs would work for all that time.
  if (has_idle_pause(scenario_)) return smaller;
  if (scenario_.faults.size() > 1 && !type_.is_program) {
    smaller.push_back(scenario_);
    smaller.back().faults.clear();
  }
  if (std::ranges::any_of(scenario_.faults, leaves_orphans))
    smaller.push_back(without_orphans(scenario_));
  const std::string operations = "operations";
  const std::int64_t count = scenario_.workload_settings.number(operations);
  for (Scenario& one : smaller_by_one(scenario_)) {
    // A run that is too short for its work would also break an invariant once the program is fixed.
    if (symptom_.property == "invariants" && one.faults == scenario_.faults) continue;
    // Delta debugging has given up on these faults, and each try here would start it again.
    if (scenario_.faults.size() > most_single_removals && one.faults != scenario_.faults) continue;
    // With a single replica, a fix that only works within one process would pass the saved case.
    // Peers would wait for the missing one.
    const bool keeps_rivals = !type_.is_program || one.clients == scenario_.clients ||
                              (one.clients > 1 && !(best_ && has_peers(best_->record)));
    if (one.workload_settings.number(operations) == count && keeps_rivals)
      smaller.push_back(std::move(one));
  }
  for (std::int64_t fewer = 1; !type_.is_program && fewer <= 8; fewer *= 2) {
    if (count != 0 && fewer >= count) break;
    smaller.push_back(scenario_);
    smaller.back().workload_settings.put(operations, fewer);
  }
  std::erase_if(smaller, [](const Scenario& one) { return !problems_of(one).empty(); });
  return smaller;
}

void Reduction::shrink() {
  shrink_many_faults();
  if (failed_.run) {
    isolate_attempt();
    end_at_failure();
    // A directed run has its own controls, but only the busy ones can turn a risk into a bug.
    if (symptom_.kind == FindingKind::bug && shrink_load()) return;
    try_controls();
    if (shrink_load()) return;
  }
  for (bool has_shrunk = true; has_shrunk;) {
    has_shrunk =
        std::ranges::any_of(smaller_scenarios(), [this](const Scenario& one) { return keep(one); });
  }
}

}  // namespace lockstep::assess
