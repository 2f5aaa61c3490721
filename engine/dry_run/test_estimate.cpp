#include "engine/dry_run/test_estimate.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "engine/test/race_test.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/status/comparison_gaps.hpp"

namespace lockstep {
namespace {

/// Failures and findings lead to further runs, so the time may be several times as long.
std::string time_range(Duration each, std::uint64_t count, std::uint64_t parts, const TestJob& job,
                       Duration start = {}) {
  const std::uint64_t cores =
      job.workers > 0 ? job.workers : std::max(std::thread::hardware_concurrency(), 1U);
  const Duration least = each * static_cast<std::int64_t>(count) /
                         static_cast<std::int64_t>(std::clamp<std::uint64_t>(parts, 1, cores));
  return fmt::format("{} to {}", format_wait(start + least), format_wait(2 * start + 4 * least));
}

std::string estimate_of_faults(const TestJob& job, assess::Plan& plan, Duration one_run) {
  std::vector<assess::Trial> trials = plan.next_round();
  for (; !plan.is_complete() && !trials.empty(); trials = plan.next_round()) {
    // Programs that need more clients or rivals are observed again.
    const assess::Trial& probe = trials.front();
    if (!probe.is_silent && probe.scenario.faults.empty())
      plan.learn(probe, assess::run_trial(probe, {}).outcome);
  }
  if (!plan.is_complete()) return "none, because the programs did no work that could be tested";
  std::erase_if(
      trials, [&](const assess::Trial& one) { return !job.selection.has(one.conditions.front()); });
  std::size_t faults = 0;
  for (const assess::Trial& trial : trials)
    faults += std::max<std::size_t>(trial.attempts.size(), 1);
  return fmt::format("at least {} in {}, which take {} here. A bug usually shows sooner",
                     counted(faults, "fault"), counted(trials.size(), "run"),
                     time_range(one_run, trials.size(), trials.size(), job));
}

std::string estimate_of_races(const TestJob& job, const directed::RaceOptions& options,
                              const Outcome& outcome, Duration one_run) {
  constexpr int units_per_experiment = 2;
  directed::FreshRuns fresh = assess::fresh_runs(job.bounds);
  const auto begin = std::chrono::steady_clock::now();
  const directed::RaceEstimate size = directed::estimate_races(outcome, options, fresh);
  if (!size.obstacle.empty()) return "no search for races, because " + size.obstacle;
  const Duration recording = std::chrono::steady_clock::now() - begin;
  const Duration each =
      recording * units_per_experiment / std::max<std::uint64_t>(size.recorded_units, 1);
  return fmt::format("about {} on {} of requests, which take {} here{}",
                     counted(size.experiments, "experiment"), counted(size.races, "overlap"),
                     time_range(each, size.experiments, size.batches, job, 2 * one_run + recording),
                     options.compares_data ? ", and are compared with their serial orders" : "");
}

}  // namespace

std::vector<std::string> estimate_lines(const TestJob& job, assess::Plan& plan,
                                        const Outcome& outcome, Duration one_run,
                                        TestProgress& progress) {
  const bool is_only_check = assess::lacks_only_a_check(outcome) && assess::did_work(outcome);
  std::vector<std::string> lines;
  if (!is_only_check) lines.push_back(estimate_of_faults(job, plan, one_run));
  const ApplicationLog& application = outcome.record.application;
  const directed::RaceOptions options =
      race_options_of(job, plan.type(), !application.invariants.empty());
  if (!application.requests.empty() && outcome.record.cluster.groups.empty() &&
      (is_only_check || plan.is_complete())) {
    const TestProgress::Phase phase(progress, "recording the requests");
    lines.push_back(estimate_of_races(job, options, outcome, one_run));
  }
  if (is_only_check) lines.emplace_back("no faults, because they need an invariant or a lock");
  return lines;
}

}  // namespace lockstep
