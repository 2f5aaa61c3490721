#include "harness/assess/status/findings.hpp"

#include <algorithm>

#include "checker/check_result.hpp"
#include "checker/violation.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/status/exposure.hpp"
#include "harness/assess/status/preconditions.hpp"
#include "harness/assess/status/stale_holders.hpp"
#include "harness/assess/status/stalls.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/isolation/divergence.hpp"

namespace lockstep::assess {
namespace {

void keep_first(std::string& kept, const std::string& text) {
  if (kept.empty()) kept = text;
}

bool is_covered(const Condition& condition, const std::vector<Condition>& list) {
  return std::ranges::any_of(list, [&](const Condition& one) { return one.covers(condition); });
}

void add_once(std::vector<Condition>& list, const Condition& condition) {
  if (!is_covered(condition, list)) list.push_back(condition);
}

/// The program's own account of why it did nothing, if it gave one.
std::string why_idle(const Outcome& outcome) {
  const std::string idle = "the application changed no data and held no lock";
  const EventLog* const log = outcome.record.events.get();
  for (std::size_t i = 0; log != nullptr && i < log->events.size(); ++i) {
    const Event& event = log->events[i];
    if (!event.result.is_error() || !log->is_from_application(event)) continue;
    return idle + ". " + event.client + " got: " + event.result.text;
  }
  if (!outcome.program_errors.empty()) return idle + ": " + outcome.program_errors.front().text;
  return outcome.program_warnings.empty() ? idle : idle + ". " + outcome.program_warnings.front();
}

std::string obstacle_of(const Outcome& outcome, const LockType& type) {
  if (!outcome.failure.empty()) return "an error in Lockstep ended the run: " + outcome.failure;
  if (!outcome.gave_up.empty()) return outcome.gave_up;
  const std::vector<InvariantResult>& invariants = outcome.record.application.invariants;
  const auto open = std::ranges::find(invariants, Status::unknown, &InvariantResult::status);
  if (open != invariants.end()) {
    return "the invariant \"" + open->name + "\" could not be checked: " + open->values;
  }
  const bool is_idle = type.is_program && outcome.record.faults.empty() && !did_work(outcome);
  return is_idle ? why_idle(outcome) : "";
}

/// Of the conditions of one run, a risk belongs to the one that it is named after.
const Condition& condition_behind(const Symptom& symptom, const Trial& trial) {
  if (trial.needs_long_work) return trial.conditions.front();
  for (const Condition& condition : trial.conditions) {
    if (name_of(condition.id) == symptom.id) return condition;
  }
  for (const Attempt& attempt : trial.attempts) {
    if (name_of(attempt.condition.id) == symptom.id) return attempt.condition;
  }
  return trial.conditions.front();
}

std::string faults_of(const Trial& trial) {
  std::string names(trial.conditions.front().summary);
  for (std::size_t i = 1; i < trial.episode_faults.size(); ++i) {
    if (!trial.conditions[i].covers(trial.conditions[i - 1]))
      names.append(" or ").append(trial.conditions[i].summary);
  }
  return names;
}

/// A fault that aims at a role is not injected while no server has that role.
bool has_overlapping_faults(const Record& record) {
  const auto overlap = [](const FaultSpan& one, const FaultSpan& next) {
    return next.from < one.to;
  };
  return std::ranges::adjacent_find(record.faults, overlap) != record.faults.end();
}

bool lacks_a_version(const Trial& trial, const Outcome& outcome) {
  return trial.conditions.front().id == FaultId::upgrade && outcome.scenario.clients > 1 &&
         !have_both_versions_worked(outcome.record);
}

void add_coverage(const TrialRun& run, const Trial& trial, TrialResult& result) {
  const Outcome& outcome = run.outcome;
  if (trial.is_optional && !trial.attempts.empty()) {
    if (std::ranges::count(run.could_fail, true) > 0) result.tested = trial.conditions;
    return;
  }
  for (std::size_t i = 0; i < trial.attempts.size(); ++i) {
    if (!run.was_made[i]) continue;
    const Attempt& attempt = trial.attempts[i];
    const std::string& point = attempt.main.fault.when.step;
    if (run.could_fail[i]) {
      result.points.push_back(point);
      result.tested.push_back(attempt.condition);
    } else if (!attempt.is_required && (!attempt.waits_for_rival || attempt.was_prolonged)) {
      result.waived_points.push_back(point);
      result.waived.push_back(attempt.condition);
    } else if (attempt.was_prolonged) {
      result.unmet = std::string(attempt.condition.summary) + " where " +
                     point.substr(point_prefix.size()) +
                     (attempt.main.lock.empty() ? "" : " of " + attempt.main.lock);
    }
  }
  for (std::size_t i = 0; i < trial.episode_faults.size(); ++i) {
    const auto span =
        std::ranges::find(outcome.record.faults, trial.episode_faults[i], &FaultSpan::fault);
    if (span == outcome.record.faults.end()) continue;
    (was_met_by_call(*span, outcome.record) ? result.tested : result.waived)
        .push_back(trial.conditions[i]);
  }
  const bool was_injected = outcome.scenario.faults.empty() || !outcome.record.faults.empty();
  if (!trial.attempts.empty() || !trial.episode_faults.empty() || !was_injected) return;
  if (trial.is_optional && trial.is_storm()) {
    // Only the storms bring some faults to a plugin's own servers.
    result.tested = trial.reports_risks && !uses_real_programs(outcome.scenario)
                        ? trial.conditions
                        : std::vector{conditions::storm};
    return;
  }
  const Condition& main = trial.conditions.front();
  if (!result.symptom && lacks_a_version(trial, outcome)) return;
  // A model's failover is the same condition, but it has no recipes.
  const bool should_overlap =
      main.covers(conditions::overlapping_faults) && trial.conditions.back().recipe != nullptr;
  if (!should_overlap || has_overlapping_faults(outcome.record)) result.tested.push_back(main);
}

/// Whether the symptom comes from the pause that waits for a rival, and not from the server's
/// fault.
bool is_due_to_pause(const Trial& trial, const Symptom& symptom) {
  return trial.pauses_holder_for_rival() && symptom.kind != FindingKind::bug &&
         symptom.id == name_of(FaultId::pause);
}

/// Ranks a model's trial by how much a reader must follow: no fault, then a crashed client, then
/// one other fault, then combinations.
std::uint64_t complexity_of(const Trial& trial) {
  enum Complexity : std::uint8_t { none, work, own_story, crash, published_story, one_fault };
  if (trial.saved) return trial.reports_risks ? own_story : published_story;
  const FaultId main = trial.conditions.front().id;
  const auto is_other = [main](const Condition& one) { return one.id != main; };
  const bool is_mixed = !trial.reports_risks || std::ranges::any_of(trial.conditions, is_other) ||
                        std::ranges::any_of(trial.fault_conditions, is_other);
  const std::uint64_t rank = main == FaultId::contention     ? none
                             : main == FaultId::long_work    ? work
                             : main == FaultId::client_crash ? crash
                                                             : one_fault;
  return is_mixed ? one_fault + 1 + rank : rank;
}

SeenLocks locks_of_run(const Outcome& outcome, const std::optional<Symptom>& symptom) {
  SeenLocks seen = locks_in(outcome, symptom.has_value());
  const bool is_bug = symptom && symptom->kind == FindingKind::bug;
  const Verdict* const verdict = is_bug ? violation_of(outcome, symptom->property) : nullptr;
  if (verdict == nullptr) return seen;
  const Record& record = outcome.record;
  const auto blame = [&](const std::string& name) {
    const auto lock = seen.by_family.find(lock_family_of(name));
    if (lock != seen.by_family.end()) lock->second.had_bug = true;
  };
  if (verdict->breach.first) blame(record.beliefs.at(*verdict->breach.first).lock);
  for (const Evidence& evidence : verdict->witness) {
    if (evidence.source.of == Source::Of::op) blame(record.history.at(evidence.source.index).key);
  }
  return seen;
}

/// Faults of one sort usually show the same bug. Combinations have the sort of a delay.
enum class FaultSort : std::uint8_t { delay, death, failed_call, server, clock, upgrade };

FaultSort sort_of(const Condition& condition) {
  const FaultType& type = fault_type(condition.id);
  if (type.id == FaultId::upgrade) return FaultSort::upgrade;
  if (type.stress == Stress::clock || type.id == FaultId::time_zone) return FaultSort::clock;
  if (type.hits_client && ends_process(type.kinds.front())) return FaultSort::death;
  if (type.precondition == Precondition::call_met_it || type.stress == Stress::failed_call)
    return FaultSort::failed_call;
  return type.stress == Stress::none || type.stress == Stress::delay ? FaultSort::delay
                                                                     : FaultSort::server;
}

/// Whether two trials of real programs may have one symptom for different causes. Explaining both
/// decides that, which is too slow for every kind of fault.
bool may_differ(const Trial& earlier, const Trial& later) {
  const auto is_plain = [](const Trial& trial) {
    return !trial.saved && trial.conditions.front().id != FaultId::contention &&
           trial.conditions.front().recipe == nullptr;
  };
  return is_plain(earlier) && is_plain(later) &&
         sort_of(earlier.conditions.front()) != sort_of(later.conditions.front());
}

bool is_better_example(const Trial& trial, const Symptom& symptom, const FailedTrial& known) {
  // A storm takes long to shrink, and any other trial gives a simpler example.
  if (trial.is_storm() && symptom.kind == known.symptom.kind) return false;
  // Shrinking may leave only the pause of such a run, which would hide the runs that need no pause.
  if (symptom.kind == known.symptom.kind &&
      trial.pauses_holder_for_rival() != known.trial.pauses_holder_for_rival())
    return !trial.pauses_holder_for_rival();
  // The trials of long work itself give a simpler example, if they are selected.
  const bool is_indirect = trial.conditions.size() > 1 && symptom.id == name_of(FaultId::long_work);
  return !is_indirect && shows_more_damage(symptom, known.symptom);
}

}  // namespace

TrialResult result_of(const TrialRun& run, const Trial& trial, const LockType& type) {
  const Outcome& outcome = run.outcome;
  TrialResult result{.symptom = classify(outcome, trial, type),
                     .is_contended = outcome.stats.holds > 0 && !outcome.stats.uncontended,
                     .divergence = why_not_repeatable(outcome),
                     .events = outcome.stats.events};
  const ApplicationLog& application = outcome.record.application;
  // An application competes for its data, whichever locks it takes.
  result.is_contended |= application.invariants.empty() ? has_competition_for_jobs(outcome.record)
                                                        : has_competition_for_data(outcome.record);
  result.is_contended = result.is_contended || had_rival_attempt(outcome.record);
  if (!type.is_program && result.symptom && result.symptom->kind == FindingKind::bug)
    result.complexity = complexity_of(trial);
  result.reached_limit = has_reached_limit(outcome.record);
  result.has_timely_loss_notice = type.is_program && has_timely_loss_notice(outcome.record);
  const bool has_tested_lease = type.is_program || outcome.record.grant_timeout == type.lease;
  if (has_tested_lease && trial.conditions.front().id == FaultId::client_crash)
    result.blocked = time_blocked_by_crash(outcome.record);
  if (type.is_program && trial.conditions.front().id == FaultId::sigterm)
    result.blocked_by_sigterm = time_blocked_by_crash(outcome.record);
  result.evidence = evidence_of(outcome.record);
  result.behavior = behavior_of(outcome);
  if (const Verdict* const overlap = violation_of(outcome, "belief-exclusion"))
    result.rejected_a_write = protection_of(outcome.record, overlap->breach).rejected_a_write;
  // The nodes of a cluster without clients or locks compete to be the leader.
  result.is_contended |= outcome.stats.holds == 0 && !outcome.record.cluster.groups.empty() &&
                         !cluster_facts_of(outcome.scenario).has_separate_clients();
  const bool has_failed = result.symptom && result.symptom->kind != FindingKind::note;
  if (type.is_program && !trial.saved) result.locks = locks_of_run(outcome, result.symptom);
  const bool is_accepted = result.symptom && result.symptom->kind == FindingKind::risk &&
                           result.symptom->property == "deadlock-freedom";
  if (type.may_outlive_holder && (is_accepted || !type.lease_is_known))
    result.locks.abandoned_keys.clear();
  if (!has_failed) result.obstacle = obstacle_of(outcome, type);
  if (!has_failed && type.is_program && !trial.is_silent && !lacks_a_version(trial, outcome))
    result.stall = stall_in(outcome);
  result.is_conclusive = has_failed || (result.obstacle.empty() && tested_safety(outcome.verdicts));
  if (result.is_conclusive) add_coverage(run, trial, result);
  if (trial.is_optional) {
    result.obstacle.clear();
    // The plan has other trials for the conditions of optional attempts and of the adversary.
    if (trial.attempts.empty() && trial.scenario.faults.empty()) result.waived = trial.conditions;
  }
  const auto error = std::ranges::find_if(
      outcome.program_errors, [](const ProgramError& one) { return !one.server || !one.fatal; });
  if (error == outcome.program_errors.end() || error->text.empty()) return result;
  result.program_error = application.is_deployment ? error->node + ": " + error->text : error->text;
  return result;
}

void Findings::plan(const Trial& trial) {
  if (trial.is_retry || trial.is_silent || trial.saved) return;
  if (trial.is_optional && (!trial.attempts.empty() || !trial.scenario.faults.empty())) return;
  skipped_attempts += trial.skipped_attempts;
  for (const Attempt& attempt : trial.attempts) {
    ++points[attempt.main.fault.when.step].planned;
    add_once(planned, attempt.condition);
  }
  for (std::size_t i = 0; i < std::max<std::size_t>(trial.episode_faults.size(), 1); ++i) {
    add_once(planned, trial.conditions[i]);
  }
}

void Findings::add(const Trial& trial, const TrialResult& result) {
  ++runs;
  unchecked_runs += result.obstacle.empty() ? 0U : 1U;
  events += result.events;
  saw_contention = saw_contention || result.is_contended;
  reached_limit |= result.is_contended && result.reached_limit;
  saw_timely_loss_notice |= result.has_timely_loss_notice;
  keep_first(obstacle, result.obstacle);
  keep_first(divergence, result.divergence);
  keep_first(unmet, result.unmet);
  keep_first(stall, result.stall);
  evidence.add(result.evidence);
  locks.add(result.locks);
  varied_runs.add(result.behavior, trial.is_storm());
  if (trial.is_silent) return;
  blocked = std::max(blocked, result.blocked);
  blocked_by_sigterm = std::max(blocked_by_sigterm, result.blocked_by_sigterm);
  if (!result.program_error.empty())
    keep_first(excused_error, faults_of(trial) + ": " + result.program_error);
  add_tested(trial, result);
  add_failure(trial, result);
  add_finding(trial, result);
}

void Findings::add_tested(const Trial& trial, const TrialResult& result) {
  const std::optional<Symptom>& symptom = result.symptom;
  if (!trial.saved && !(symptom && is_due_to_pause(trial, *symptom))) {
    for (const Condition& condition : result.tested) {
      add_once(tested, condition);
      if (!symptom || !trial.pauses_holder_for_rival()) add_once(tested_for_certain, condition);
    }
  }
  for (const std::string& point : result.points) ++points[point].made;
  for (const Condition& condition : result.waived) add_once(waived, condition);
  for (const std::string& point : result.waived_points) {
    if (--points[point].planned == 0) points.erase(point);
    ++skipped_attempts;
  }
}

void Findings::add_failure(const Trial& trial, const TrialResult& result) {
  if (!result.symptom || is_due_to_pause(trial, *result.symptom)) return;
  const Symptom& symptom = *result.symptom;
  const Condition& cause =
      result.cause ? result.cause->condition : condition_behind(symptom, trial);
  if (result.cause) causes[{cause.summary, symptom.id}] |= result.cause->suffices;
  const std::string fault(trial.saved ? "saved runs" : cause.summary);
  const auto [worst, is_first] = failures.try_emplace(fault, symptom);
  const bool is_worse = symptom.kind < worst->second.kind;
  if (is_first || is_worse ||
      (!trial.pauses_holder_for_rival() && shows_more_damage(symptom, worst->second)))
    failed_runs[fault] = result.run;
  if (is_worse) worst->second = symptom;
}

void Findings::add_finding(const Trial& trial, const TrialResult& result) {
  if (!result.symptom) return;
  const Symptom& symptom = *result.symptom;
  auto known = std::ranges::find_if(list, [&](const FailedTrial& one) {
    const bool same_sort =
        (one.symptom.kind == FindingKind::bug) == (symptom.kind == FindingKind::bug);
    return same_sort && one.symptom.id == symptom.id &&
           !(result.run && symptom.kind == FindingKind::bug && may_differ(one.trial, trial));
  });
  const bool is_new = known == list.end();
  if (is_new) known = list.emplace(known);
  Finding& finding = known->finding;
  if (is_new || result.complexity < finding.complexity ||
      is_better_example(trial, symptom, *known)) {
    *known = {symptom,
              trial,
              result.run,
              {.runs = finding.runs,
               .seed = trial.scenario.seed,
               .complexity = result.complexity,
               .conditions = trial.conditions}};
  }
  ++finding.runs;
  has_bug_without_fault |= symptom.kind == FindingKind::bug && result.run && !trial.saved &&
                           result.run->outcome.record.faults.empty();
  finding.rejected_a_write |= result.rejected_a_write;
}

void Findings::correct_blame(const FailedTrial& failed, const Symptom& shrunk) {
  if (!is_due_to_pause(failed.trial, shrunk)) return;
  std::erase_if(failures, [&](const auto& failure) {
    if (failure.second.id != failed.symptom.id) return false;
    std::erase_if(tested, [&](const Condition& one) {
      return one.summary == failure.first && !is_covered(one, tested_for_certain);
    });
    failed_runs.erase(failure.first);
    return true;
  });
}

void Findings::blame_needed_faults(const FailedTrial& bug, const Outcome& shrunk,
                                   const LockType& type) {
  const bool needs_no_fault = shrunk.record.faults.empty();
  const auto is_without_fault = [this](const std::string& summary) {
    const auto condition = std::ranges::find(planned, summary, &Condition::summary);
    return condition != planned.end() && condition->id == FaultId::contention;
  };
  std::erase_if(failures, [&](const auto& failure) {
    const auto& [summary, symptom] = failure;
    const bool is_innocent = needs_no_fault && symptom == bug.symptom && !bug.trial.saved;
    if (is_without_fault(summary) || (symptom.kind != FindingKind::risk && !is_innocent))
      return false;
    std::erase_if(tested, [&](const Condition& one) { return one.summary == failure.first; });
    failed_runs.erase(summary);
    return true;
  });
  const auto blame = [&](const Condition& condition) {
    add_once(planned, condition);
    add_once(tested, condition);
    failures.try_emplace(std::string(condition.summary), bug.symptom);
  };
  const bool has_row = std::ranges::any_of(
      failures, [&](const auto& failure) { return failure.second == bug.symptom; });
  if (needs_no_fault && !has_row) blame(conditions::contention);
  if (!bug.trial.conditions.front().covers(conditions::fault_pairs) && !bug.trial.is_storm())
    return;
  for (const FaultSpan& fault : shrunk.record.faults) blame(condition_of(shrunk, fault, type));
}

bool Findings::has_bug() const {
  return std::ranges::any_of(
      list, [](const FailedTrial& one) { return one.symptom.kind == FindingKind::bug; });
}

bool Findings::has_bug_beyond_one_server() const {
  return std::ranges::any_of(list, [](const FailedTrial& one) {
    const Symptom& symptom = one.symptom;
    return symptom.kind == FindingKind::bug && symptom.property != "servers-survive" &&
           symptom.property != "no-message-storm";
  });
}

bool Findings::has_tested(const Condition& condition) const {
  return is_covered(condition, tested);
}

}  // namespace lockstep::assess
