#include "engine/single_run.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "checker/violation.hpp"
#include "engine/test/misconduct_words.hpp"
#include "formats/wording/plugin_flags.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

constexpr std::uint64_t most_events_again = 300'000;  // of a run that is repeated with a change
/// Even a short run of a real cluster has many events.
constexpr std::uint64_t most_cluster_events_again = 5'000'000;
/// A longer run is not repeated for its trace.
constexpr std::uint64_t max_traced_events = 1'000'000;

void add_trace(Outcome& outcome, const Bounds& bounds) {
  if (!outcome.trace.entries.empty() || outcome.stats.events > max_traced_events) return;
  Outcome traced = timed_run(outcome.scenario, true, bounds).outcome;
  if (traced.digest == outcome.digest) outcome = std::move(traced);
}

/// Empty selects the worst damage, which is also what a risk is about.
std::vector<std::string> properties_to_explain(const Outcome& outcome, const assess::Rating& rating,
                                               const std::vector<std::string>& required,
                                               const NamedScenario* saved) {
  if (rating.symptom && !required.empty()) return required;
  if (saved != nullptr && first_violation_of(outcome) != nullptr) return saved->about.violates;
  if (rating.symptom && rating.symptom->kind == FindingKind::bug) return {rating.symptom->property};
  return {};
}

}  // namespace

TimedOutcome timed_run(const Scenario& scenario, bool trace, const Bounds& bounds) {
  const auto begin = std::chrono::steady_clock::now();
  TimedOutcome timed{watched_run(scenario, RunOptions{.trace = trace}, bounds), {}};
  timed.wall = std::chrono::steady_clock::now() - begin;
  return timed;
}

void add_counterfactuals(Outcome& outcome, const NamedScenario* fixed,
                         const CommandWithLock& again) {
  const bool is_repeatable = outcome.failure.empty() && outcome.diverged.empty();
  const bool is_cluster = !outcome.record.cluster.groups.empty();
  const std::uint64_t most_events = is_cluster ? most_cluster_events_again : most_events_again;
  if (!is_repeatable || outcome.stats.events > most_events) return;
  std::optional<KnownFix> known;
  if (fixed != nullptr) {
    if (outcome.kept_for.empty()) outcome.kept_for = fixed->about.violates;
    known = {fixed->scenario, fixed->about.fix, "lockstep test " + fixed->name + " --faults saved"};
    std::ranges::replace(known->text, '\n', ' ');
    known->text.erase(known->text.find_last_not_of(' ') + 1);  // house: trims trailing blanks
    if (known->scenario.seed != outcome.scenario.seed) {
      known->command += " --seed " + std::to_string(outcome.scenario.seed);
    }
    known->scenario.seed = outcome.scenario.seed;
  }
  find_needed_faults(outcome);
  try_fixes(outcome, known, again);
  for (Counterfactual& tried : outcome.counterfactuals) {
    if (!tried.fix.empty()) tried.change = with_plug_ins(tried.change);
  }
  find_source_lines(outcome);
}

ExplainedRun explained_run(const Scenario& scenario, const RunJob& job) {
  auto [outcome, wall] = timed_run(scenario, job.always_traces, job.bounds);
  const assess::Rating rating = assess::RunRater(scenario, job.required).rate(outcome);
  const bool has_violation = first_violation_of(outcome) != nullptr;
  const bool explains = has_violation && outcome.failure.empty() && outcome.diverged.empty();
  if (explains) add_trace(outcome, job.bounds);
  const NamedScenario* const saved =
      job.saved == nullptr && has_violation ? known_bug_of(scenario) : job.saved;
  outcome.kept_for = properties_to_explain(outcome, rating, job.required, saved);
  if (rating.misconduct) outcome.faulty_hold = rating.misconduct->hold;
  if (explains) {
    add_counterfactuals(outcome,
                        saved == nullptr ? nullptr : find_named_scenario(saved->name + "-fixed"));
  }
  TestReport report = assess::report_of_run(outcome, rating.symptom, job.required);
  if (rating.misconduct)
    explain_misconduct(*rating.misconduct, outcome, report.findings.front().diagnosis);
  return {std::move(outcome), wall, std::move(report)};
}

std::shared_ptr<const Outcome> run_with_fix(const Outcome& outcome, const NamedScenario& saved) {
  const NamedScenario* fixed = find_named_scenario(saved.name + "-fixed");
  if (fixed == nullptr || outcome.stats.events > most_events_again) return nullptr;
  Scenario scenario = fixed->scenario;
  scenario.seed = outcome.scenario.seed;
  const RunOptions options{.trace = outcome.record.quorum > 1};  // for the servers' lanes
  return std::make_shared<const Outcome>(watched_run(scenario, options));
}

std::string run_until_frozen(const Scenario& scenario, Inspection& inspection) {
  const Outcome outcome = run(scenario, {.trace = true,
                                         .judge = false,
                                         .fresh_start = true,
                                         .check_cpu_time = false,
                                         .inspection = &inspection});
  return outcome.failure + outcome.gave_up;
}

bool is_deterministic_lock(std::string_view lock) {
  Scenario scenario;
  scenario.lock = lock;
  scenario.duration = 2s;
  fill_defaults(scenario);
  return run(scenario).digest == run(scenario, RunOptions{.trace = true}).digest;
}

}  // namespace lockstep
