#include "harness/assess/status/run_report.hpp"

#include <algorithm>

#include "checker/violation.hpp"
#include "core/point.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "findings/run_facts.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/contained.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep::assess {
namespace {

const Verdict* first_required_violation(const Outcome& outcome,
                                        const std::vector<std::string>& named) {
  for (const CheckRow& row : checks_of(outcome, named)) {
    if (row.is_required && row.result == CheckResult::fail)
      return violation_of(outcome, row.property);
  }
  return nullptr;
}

/// Why the run as a whole says nothing. Its checks are then inconclusive for the same reason.
std::optional<Gap> obstacle_of_run(const Outcome& outcome, bool has_named_properties) {
  if (!outcome.failure.empty())
    return Gap{GapKind::internal_error, "an error in Lockstep ended the run: " + outcome.failure};
  if (!outcome.diverged.empty())
    return Gap{GapKind::not_repeatable,
               "two runs of the same scenario differ: " + outcome.diverged};
  if (std::ranges::any_of(outcome.program_errors, &ProgramError::fatal))
    return Gap{GapKind::early_program_error, "a program failed: " + outcome.gave_up};
  if (!outcome.gave_up.empty())
    return Gap{GapKind::unchecked_runs, "the run is inconclusive: " + outcome.gave_up};
  if (!has_named_properties && !tested_safety(outcome.verdicts))
    return Gap{GapKind::no_hold, "no safety property was tested"};
  return std::nullopt;
}

DrawOptions without_faults(Scenario scenario) {
  scenario.faults.clear();
  return {.base = std::move(scenario), .faults = {}};
}

/// A drawn fault may come too late without harm. But a point is written by hand or saved from a
/// run that reached it, and a run without any of its faults is not the one that was asked for.
std::optional<Gap> missed_fault(const Outcome& outcome) {
  const std::vector<Fault>& faults = outcome.scenario.faults;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (was_injected(outcome, i)) continue;
    if (outcome.record.faults.empty() || is_point(faults[i].when.step))
      return Gap{GapKind::unmade_trial, why_never_injected(outcome, faults[i])};
  }
  return std::nullopt;
}

}  // namespace

/// The probes show whether a holder stops at its own deadline.
void RunRater::learn_lock_type() {
  std::call_once(learned_, [this] {
    if (!supports_default_faults(base_)) return;
    const std::unique_ptr<Plan> plan = plan_for_model(without_faults(base_));
    for (const Trial& probe : plan->next_round()) {
      if (probe.is_probe)
        plan->learn(probe, run_by_origin(probe.scenario, {.events = default_events}));
    }
    has_deadline_ = plan->type().has_deadline;
  });
}

Rating RunRater::rate(const Outcome& outcome) {
  const Verdict* const required = first_required_violation(outcome, required_);
  const bool may_count =
      required_.empty() ? first_violation_of(outcome) != nullptr || !outcome.program_errors.empty()
                        : required != nullptr;
  if (outcome.failure.empty() && (!may_count || !outcome.diverged.empty())) return {};
  Trial trial{.scenario = outcome.scenario, .conditions = {conditions::contention}};
  if (!outcome.failure.empty()) return {classify(outcome, trial, {})};
  const bool is_model = supports_default_faults(outcome.scenario);
  const DrawOptions options = without_faults(outcome.scenario);
  const std::unique_ptr<Plan> plan =
      is_model ? plan_for_model(options) : plan_for_programs(options);
  if (!is_model) plan->learn(trial, outcome);  // Other runs of real programs would take too long.
  LockType type = plan->type();
  learn_lock_type();
  if (is_model) type.has_deadline = has_deadline_;
  if (!type.is_program) trial.conditions = plan->conditions_of(outcome);
  Rating rating{classify(outcome, trial, type)};
  const bool is_finding = rating.symptom && rating.symptom->kind != FindingKind::note;
  const bool is_data_protected =
      required_.empty() && rating.symptom && rating.symptom->property == "belief-exclusion";
  // A test goes on to find the damage that an excused violation leads to, but one run cannot.
  if (!is_finding && required != nullptr && !is_data_protected) {
    rating.symptom = classify_required(outcome, *required, trial, type);
  } else if (is_finding && rating.symptom->kind == FindingKind::bug &&
             rating.symptom->property == "belief-exclusion") {
    rating.misconduct = misconduct_behind(outcome, trial, type);
  }
  return rating;
}

Finding finding_of(const Outcome& outcome, const Symptom& symptom) {
  Finding finding{.id = symptom.id, .kind = symptom.kind, .runs = 1, .seed = outcome.scenario.seed};
  if (const Verdict* const overlap = violation_of(outcome, "belief-exclusion"))
    finding.rejected_a_write = protection_of(outcome.record, overlap->breach).rejected_a_write;
  if (outcome.failure.empty()) {
    finding.diagnosis = diagnose(outcome).value_or(
        Diagnosis{.result = violation_label(symptom.property), .property = symptom.property});
  } else {
    finding.diagnosis = {.result = "the lock's code crashed",
                         .cause = outcome.failure,
                         .property = symptom.property};
  }
  if (symptom.kind == FindingKind::bug && outcome.record.events && finding.diagnosis.fix.is_fencing)
    finding.diagnosis.fix = {};
  // The usual advice for such a risk is --accept, which only a test has.
  if (symptom.kind == FindingKind::risk && finding.diagnosis.fix.text.empty())
    finding.diagnosis.fix.text = "Lockstep knows no further fix.";
  return finding;
}

TestReport report_of_run(const Outcome& outcome, const std::optional<Symptom>& symptom,
                         const std::vector<std::string>& required) {
  TestReport report{.subject = subject_of(outcome.scenario),
                    .warnings = program_warnings(outcome),
                    .seed = outcome.scenario.seed,
                    .runs = 1,
                    .inferred = outcome.record.application.inferred,
                    .can_accept_risks = false,
                    .verb = "run",
                    .required = required,
                    .checks = checks_of(outcome, required),
                    .facts = facts_of(outcome),
                    .seeds = "seed " + std::to_string(outcome.scenario.seed)};
  if (symptom) report.findings.push_back(finding_of(outcome, *symptom));
  if (symptom && !outcome.failure.empty()) return report;
  const std::optional<Gap> obstacle = obstacle_of_run(outcome, !required.empty());
  if (obstacle) report.gaps.push_back(*obstacle);
  if (symptom && symptom->kind != FindingKind::note) return report;
  if (obstacle && obstacle->kind != GapKind::no_hold) return report;
  report.warnings = warnings(outcome);
  if (obstacle) return report;
  if (const std::optional<Gap> missed = missed_fault(outcome)) {
    std::erase(report.warnings, missed->text);
    report.gaps.push_back(*missed);
  }
  report.tested = tested_by(outcome);
  for (std::string& part : untested_by(outcome))
    report.gaps.push_back({GapKind::not_tested, std::move(part)});
  std::ranges::move(gaps_of_checks(report.checks, required), std::back_inserter(report.gaps));
  if (std::string excused = excused_violations(report.checks, required); !excused.empty())
    report.warnings.push_back(std::move(excused));
  return report;
}

TestReport report_of_run(const Outcome& outcome) {
  return report_of_run(outcome, RunRater(outcome.scenario).rate(outcome).symptom, {});
}

}  // namespace lockstep::assess
