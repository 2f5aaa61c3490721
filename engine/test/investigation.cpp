#include "engine/test/investigation.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include "core/cancellation.hpp"
#include "core/fault_kinds.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/single_run.hpp"
#include "engine/test/acceptance.hpp"
#include "engine/test/misconduct_words.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/experiments/margins.hpp"

namespace lockstep {

Investigation::Investigation(assess::FailedTrial found, assess::LockType type,
                             InvestigationContext& context)
    : context_(context),
      found_(std::move(found)),
      type_(std::move(type)),
      reduction_(found_, type_, context.job.bounds, context.runs),
      finding_(found_.finding) {}

Investigation::Control Investigation::check_invariant(const assess::TestEvidence& evidence) {
  if (!found_.run || found_.symptom.property != "invariants") return {};
  if (is_shrunk_) return {};  // It has passed this check before.
  const TestProgress::Phase phase(context_.progress, "checking the invariant itself");
  const CancellationScope scope(context_.ends_explaining);
  auto check = assess::check_that_never_passes(
      found_.run->outcome, evidence.passed_invariants,
      [&](const Scenario& control) { return reduction_.outcome_of(control); });
  if (check && CancellationScope::is_cancelled()) return {.was_cut_short = true};
  return {std::move(check)};
}

void Investigation::shrink() {
  if (std::exchange(is_shrunk_, true)) return;
  const TestJob& job = context_.job;
  const bool is_note = found_.symptom.kind == FindingKind::note;
  // A saved finding is small already, and a built-in scenario is a story that must stay whole.
  const bool is_small =
      found_.trial.saved && (job.has_only_saved_runs || !job.findings_directory.empty() ||
                             known_bug_of(found_.trial.scenario) != nullptr);
  if (!is_note && !is_small) {
    const TestProgress::Phase phase(context_.progress, "shrinking " + found_.symptom.id);
    const CancellationScope scope(context_.ends_shrinking);
    reduction_.shrink();
    if (CancellationScope::is_cancelled()) context_.was_hurried = true;
  }
  const assess::Symptom& symptom = reduction_.symptom();
  const std::optional<std::string> reason =
      symptom.kind == FindingKind::risk ? acceptance_of(job.accepted, symptom.id) : std::nullopt;
  finding_.id = symptom.id;
  finding_.kind = symptom.kind;
  finding_.accepted = reason.has_value();
  finding_.reason = reason.value_or("");
  if (!type_.is_program) return;
  std::tie(finding_.found_after, finding_.found_after_cpu) =
      context_.progress.time_to(found_.symptom);
  if (!is_note) finding_.run = *reduction_.outcome();
}

void Investigation::explain() {
  if (finding_.kind == FindingKind::note || std::exchange(is_explained_, true)) return;
  const TestProgress::Phase phase(context_.progress, "explaining " + finding_.id);
  const std::string& property = reduction_.symptom().property;
  finding_.run = explained_run();
  Diagnosis& diagnosis = finding_.diagnosis;
  if (!finding_.run.failure.empty()) {
    diagnosis = {.result = "the lock's code crashed", .cause = finding_.run.failure};
    diagnosis.property = property;
    return;
  }
  diagnosis = diagnose(finding_.run)
                  .value_or(Diagnosis{.result = property + " was violated",
                                      .cause = "The failure did not recur with the same seed, "
                                               "so the target is not deterministic."});
  // A bug happens within the lock's assumptions, so only a run can show that fencing helps.
  if (type_.is_program && finding_.kind == FindingKind::bug && diagnosis.fix.is_fencing)
    diagnosis.fix = {};
  if (const auto misconduct = misconduct_in(finding_.run))
    explain_misconduct(*misconduct, finding_.run, diagnosis);
  if (type_.is_program && finding_.run.trace.entries.empty() && diagnosis.fix.text.empty())
    diagnosis.fix.text = "There was no time to explain this finding. Reproduce it to see more.";
}

void Investigation::measure_margin() {
  const TestJob& job = context_.job;
  const FaultScale* const scale = scale_of(finding_.id);
  if (scale == nullptr || finding_.kind != FindingKind::risk || !job.measures_margins ||
      !finding_.run.failure.empty() || std::exchange(is_measured_, true))
    return;
  // Single messages have no size to vary.
  const auto hits_message = [](const Fault& fault) { return hits_one_message(fault.kind); };
  if (type_.is_program && std::ranges::any_of(reduction_.scenario().faults, hits_message)) return;
  if (job.accepted.margins.contains(finding_.id))
    finding_.relied_on = job.accepted.margins.at(finding_.id);
  const TestProgress::Phase phase(context_.progress, "measuring the margin of " + finding_.id);
  const CancellationScope scope(context_.ends_explaining);
  finding_.margin = assess::measure_margin(
      *scale, reduction_.scenario(), context_.plan, finding_.relied_on,
      [&](const Scenario& scenario) { return reduction_.outcome_of(scenario); });
  finding_.accepted &= !lacks_margin(finding_);
}

Finding Investigation::take_finding(const assess::FailedTrial& latest) {
  finding_.runs = latest.finding.runs;
  finding_.rejected_a_write = latest.finding.rejected_a_write;
  return std::move(finding_);
}

/// The test of this risk alone, with the user's settings. It is empty unless a lock was named.
std::string Investigation::command_for_risk(const std::string& lock) const {
  const TestJob& job = context_.job;
  const bool is_fault =
      finding_.kind == FindingKind::risk && find_fault_type(finding_.id) != nullptr;
  return is_fault && job.names_lock ? job.command_for_risk(finding_.id, lock) : "";
}

std::optional<assess::Misconduct> Investigation::misconduct_in(const Outcome& run) const {
  if (finding_.kind != FindingKind::bug || reduction_.symptom().property != "belief-exclusion")
    return std::nullopt;
  return assess::misconduct_behind(run, found_.trial, type_);
}

/// Without the time for a run with a trace, the run that is at hand is explained.
Outcome Investigation::explained_run() {
  const Bounds& bounds = context_.job.bounds;
  std::optional<CancellationScope> scope;
  if (type_.is_program) scope.emplace(context_.ends_explaining);
  Outcome outcome;
  if (!CancellationScope::is_cancelled())
    outcome = assess::run_traced(reduction_.scenario(), bounds);
  if (CancellationScope::is_cancelled()) outcome = *reduction_.outcome();
  outcome.kept_for = {reduction_.symptom().property};
  if (const auto misconduct = misconduct_in(outcome)) outcome.faulty_hold = misconduct->hold;
  if (!outcome.failure.empty() || CancellationScope::is_cancelled() || context_.is_interrupted)
    return outcome;
  if (!type_.is_program) {
    const NamedScenario* const known = known_bug_of(outcome.scenario);
    add_counterfactuals(outcome,
                        known == nullptr ? nullptr : find_named_scenario(known->name + "-fixed"),
                        std::bind_front(&Investigation::command_for_risk, this));
    return outcome;
  }
  find_needed_faults(outcome, reduction_.runs());
  if (!CancellationScope::is_cancelled()) try_fixes(outcome, std::nullopt, {});
  if (!CancellationScope::is_cancelled()) find_source_lines(outcome, bounds);
  return outcome;
}

}  // namespace lockstep
