#include "engine/sweep/sweep_findings.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/sorting.hpp"
#include "engine/resolved_scenario.hpp"
#include "engine/sweep/campaign_rows.hpp"
#include "engine/sweep/sweep_report.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// Of the distinct failures. A run of a plugin or of real programs takes much longer.
constexpr std::size_t most_examples = 24;
constexpr std::size_t most_slow_examples = 2;

constexpr std::string_view unrepeated_cause =
    "The failing runs could not be repeated here, so their cause is unknown.";

bool is_slow(const Scenario& scenario) {
  return uses_real_programs(scenario) || needs_plug_in(scenario);
}

/// The first run that violated each property, and the smallest run of the distinct failures. Each
/// rating has at least one.
std::vector<Scenario> examples_of(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  std::vector<Scenario> examples = result.kept;
  // A run that gave up has used all its time, so it is repeated only if it may have a violation.
  std::erase_if(examples, [&](const Scenario& one) {
    return one.seed == result.first_given_up_seed && !first_violating_seed(result);
  });
  std::vector<FailureRow> failures = sweep.failures;
  // A failure without any fault is most likely a bug, however rare it is.
  sort_stably_by(failures, [](const FailureRow& one) { return one.faults > 0; });
  const std::size_t most = is_slow(sweep.options.base) ? most_slow_examples : most_examples;
  std::vector<std::optional<FailureRating>> ratings;
  for (const FailureRow& failure : failures) {
    std::optional<FailureRating> rating = rating_of(failure);
    if (ratings.size() >= most && std::ranges::count(ratings, rating) > 0) continue;
    ratings.push_back(std::move(rating));
    if (std::ranges::count(examples, failure.seed, &Scenario::seed) > 0) continue;
    if (std::optional<Scenario> scenario = scenario_of(failure))
      examples.push_back(std::move(*scenario));
  }
  return examples;
}

/// The order of a test, but a risk that has damaged data comes before one that has not.
void put_in_order(std::vector<Finding>& findings, const FinishedSweep& sweep) {
  sort_stably_by(findings,
                 [](const Finding& one) { return -static_cast<int>(one.diagnosis.severity); });
  std::vector<Finding> ordered;
  for (const std::size_t i : order_of(findings, !server_groups_of(sweep.options.base).empty()))
    ordered.push_back(std::move(findings[i]));
  sort_stably_by(ordered, [](const Finding& one) {
    return std::pair(one.kind, -static_cast<int>(one.diagnosis.severity));
  });
  findings = std::move(ordered);
}

std::vector<Finding> rate_examples(const FinishedSweep& sweep) {
  assess::RunRater rater(sweep.options.base, sweep.required);
  std::vector<Finding> findings;
  for (const Scenario& example : examples_of(sweep)) {
    Outcome run = watched_run(example, {}, sweep.bounds);
    const std::optional<assess::Symptom> symptom = rater.rate(run).symptom;
    if (!symptom) continue;
    run.kept_for = {symptom->property};
    findings.push_back(assess::finding_of(run, *symptom));
    findings.back().run = std::move(run);
  }
  put_in_order(findings, sweep);
  return findings;
}

/// The worst failure that was rated when it ran, if it is a bug or a risk.
std::optional<Finding> rated_failure(const FinishedSweep& sweep) {
  std::optional<Finding> worst;
  for (const FailureRow& failure : sweep.failures) {
    const std::optional<FailureRating> rating = rating_of(failure);
    if (!rating || rating->kind >= (worst ? worst->kind : FindingKind::note)) continue;
    const std::string property =
        failure.property.empty() ? std::string(assess::program_error_property) : failure.property;
    worst = Finding{.id = rating->id,
                    .kind = rating->kind,
                    .diagnosis = {.result = violation_label(property),
                                  .cause = std::string(unrepeated_cause),
                                  .property = property},
                    .seed = failure.seed};
  }
  return worst;
}

/// Like a history, the counts show no fault that excuses a violation.
std::optional<Finding> counted_violation(const FinishedSweep& sweep) {
  for (const CheckRow& row : checks_of(sweep)) {
    if (!row.is_required || row.result != CheckResult::fail) continue;
    const PropertyCount count = count_of(sweep.result, row.property);
    return Finding{.id = row.property,
                   .kind = FindingKind::bug,
                   .diagnosis = {.result = violation_label(row.property),
                                 .cause = std::string(unrepeated_cause) + " It may be only a risk.",
                                 .property = row.property},
                   .seed = count.first_broken_seed.value_or(*count.first_seed)};
  }
  return std::nullopt;
}

/// A sweep fails for what its runs have shown, even if another build or another machine has made
/// them, and the examples do not show it here.
void add_unrepeated_failure(std::vector<Finding>& findings, const FinishedSweep& sweep) {
  const auto is_rated = [](const FailureRow& one) {
    return one.property.empty() || rating_of(one);
  };
  if (sweep.required.empty() && !sweep.failures.empty() &&
      std::ranges::all_of(sweep.failures, is_rated)) {
    const std::optional<Finding> worst = rated_failure(sweep);
    if (worst && (findings.empty() || worst->kind < findings.front().kind)) findings = {*worst};
    return;
  }
  const std::optional<Finding> violation = counted_violation(sweep);
  if (!violation || std::ranges::any_of(findings, is_open)) return;
  // The examples are harmless, but the other runs were never rated.
  for (Finding& note : findings) note.kind = FindingKind::risk;
  if (findings.empty()) findings = {*violation};
}

/// Replaces the finding by that of the explained run, unless that run shows another kind.
bool adopt(Finding& finding, const ExplainedRun& run) {
  const std::vector<Finding>& found = run.report.findings;
  if (found.empty() || found.front().kind != finding.kind) return false;
  const std::uint64_t seed = finding.seed;  // Shrinking may change it.
  finding = found.front();
  finding.seed = seed;
  finding.run = run.outcome;
  return true;
}

/// A finding describes one run. Its headline must not deny the damage that other runs have shown.
void mention_other_damage(std::vector<Finding>& findings, const FinishedSweep& sweep) {
  std::vector<std::string> violated;
  for (const auto& [name, count] : sweep.result.properties) {
    if (count.violated > 0) violated.push_back(name);
  }
  const std::string damage = worst_harm(violated);
  if (damage.empty()) return;
  for (Finding& finding : findings) {
    if (!has_run(finding) || !worst_harm(violated_by(finding.run)).empty()) continue;
    std::string& result = finding.diagnosis.result;
    result = fmt::format("{}; {} in other runs", result.substr(0, result.rfind("; no ")),
                         violation_label(damage));
  }
}

std::string minimal_case_text(const ShrunkRun& shrunk) {
  const Shrunk& small = shrunk.small;
  std::string text =
      fmt::format("{} and {}, from seed {}.",
                  counted(static_cast<std::uint64_t>(small.scenario.clients), "client"),
                  counted(small.scenario.faults.size(), "fault"), shrunk.found.seed);
  const auto limit = std::ranges::find(shrunk.thresholds, small.property, &Threshold::property);
  if (limit == shrunk.thresholds.end()) return text;
  return text + fmt::format(" That case does not fail if {}.", limit->text);
}

/// Sets `main` and `shrunk`. `finding` is null if the scenario's violation is no finding.
void explain_main_run(const Scenario& found, Finding* finding, const RunJob& job,
                      std::optional<ShrinkOptions> shrinking, InvestigatedSweep& done) {
  if (shrinking) {
    if (finding != nullptr) shrinking->property = finding->diagnosis.property;
    done.shrunk = shrink_run(found, *shrinking);
  }
  if (done.shrunk) {
    done.main = explained_run(done.shrunk->small.scenario, job);
    if (finding == nullptr || adopt(*finding, *done.main)) return;
    done.shrunk.reset();
  }
  done.main = explained_run(found, job);
  if (finding != nullptr) adopt(*finding, *done.main);
}

}  // namespace

std::optional<Scenario> scenario_of(const FailureRow& failure) {
  const FileResult<ScenarioFile> file = read_scenario(failure.scenario);
  if (!file) return std::nullopt;
  FileResult<Scenario> scenario = resolved_scenario(*file);
  if (!scenario || !problems_of(*scenario).empty()) return std::nullopt;
  return std::move(*scenario);
}

InvestigatedSweep investigate(const FinishedSweep& sweep, const SweepInvestigation& how,
                              JobObserver& observer) {
  InvestigatedSweep done{};
  const SweepResult& result = sweep.result;
  // If runs differ, their violations prove nothing.
  if (result.diverged > 0) return {report_of_sweep(sweep, {})};
  if (how.shrinking) observer.watch([] { return "shrinking (Ctrl-C or --no-shrink skips this)"; });
  std::vector<Finding> findings = rate_examples(sweep);
  const RunJob job{.required = sweep.required, .bounds = sweep.bounds};
  const Scenario* const first = kept_scenario(result, first_violating_seed(result).value_or(0));
  if (!findings.empty()) {
    explain_main_run(Scenario(findings[0].run.scenario), findings.data(), job, how.shrinking, done);
  } else if (how.explains_all && first != nullptr && first_violating_seed(result)) {
    explain_main_run(*first, nullptr, job, how.shrinking, done);
  }
  for (std::size_t i = 1; i < findings.size(); ++i) {
    if (!how.explains_all || is_slow(sweep.options.base) || observer.interrupted()) break;
    adopt(findings[i], explained_run(findings[i].run.scenario, job));
  }
  observer.watch(nullptr);
  add_unrepeated_failure(findings, sweep);
  name_findings(findings);
  mention_other_damage(findings, sweep);
  for (Finding& finding : findings) {
    const std::uint64_t errors =
        finding.run.failure.empty() ? result.program_errors : result.failures;
    const std::uint64_t violated = count_of(result, finding.diagnosis.property).violated;
    finding.runs = violated > 0 ? violated : errors;
  }
  done.report = report_of_sweep(sweep, std::move(findings));
  if (done.shrunk && std::ranges::any_of(done.report.findings, is_open))
    done.report.facts.insert(done.report.facts.begin(),
                             {"Shrunk to", minimal_case_text(*done.shrunk)});
  done.report.was_interrupted |= observer.interrupted();
  return done;
}

}  // namespace lockstep
