#include "engine/dry_run/dry_run.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>

#include "engine/dry_run/test_estimate.hpp"
#include "engine/recorded/endpoint_report.hpp"
#include "engine/recorded/load_recording.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/status/comparison_gaps.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

std::string problem_of(const Outcome& outcome, const assess::Plan& plan) {
  const ApplicationLog& application = outcome.record.application;
  const auto undecided =
      std::ranges::find(application.invariants, Status::unknown, &InvariantResult::status);
  std::string problem = outcome.failure + outcome.gave_up + outcome.diverged;
  if (problem.empty() && undecided != application.invariants.end())
    problem = fmt::format("\"{}\" cannot be checked: {}", undecided->name, undecided->values);
  if (problem.empty() && !plan.is_complete())
    problem = "the programs did no work that could be tested";
  if (assess::lacks_only_a_check(outcome) && assess::did_work(outcome) && outcome.diverged.empty())
    problem.clear();
  return problem;
}

std::optional<std::string> recording_problem(const RecordingNotes& notes) {
  const std::optional<Gap> gap = problem_of_recording(notes);
  return gap ? std::optional(gap->text + ". " + gap->remedy) : std::nullopt;
}

}  // namespace

DryRun dry_run(const TestJob& typed, JobObserver& observer) {
  TestProgress progress(observer, longest_test);
  RaceCache cache(typed);
  const TestJob job = with_recorded_loads(with_warm_up(typed, nullptr), progress, cache, nullptr);
  const std::unique_ptr<assess::Plan> plan = assess::plan_for_programs(job.options, job.selection);
  const assess::Trial probe = plan->next_round().front();
  const assess::TrialRun observed = assess::run_trial(probe, job.bounds);
  plan->learn(probe, observed.outcome);
  // The same run is repeated for its trace, and now without the time to prepare the data.
  const auto begin = std::chrono::steady_clock::now();
  Outcome outcome = run(observed.outcome.scenario,
                        {.trace = true, .event_limit = job.bounds.events, .fresh_start = true});
  const Duration one_run = std::chrono::steady_clock::now() - begin;
  if (outcome.digest != observed.outcome.digest && outcome.failure.empty())
    check_same_run(outcome, observed.outcome, job.bounds.events);
  std::vector<std::string> estimate =
      estimate_lines(job, *plan, observed.outcome, one_run, progress);
  std::string problem = recording_problem(job.recording).value_or(problem_of(outcome, *plan));
  return {std::move(outcome), one_run, job.recording, std::move(estimate), std::move(problem)};
}

}  // namespace lockstep
