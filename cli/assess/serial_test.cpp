#include "cli/assess/serial_test.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "core/cancellation.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/status/comparison_gaps.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

std::vector<std::string> accepted_data_of(const TestJob& job) {
  std::vector<std::string> patterns;
  std::ranges::transform(job.request.accepted, std::back_inserter(patterns), accepted_data_in);
  std::ranges::transform(std::views::keys(job.reasons), std::back_inserter(patterns),
                         accepted_data_in);
  std::erase(patterns, "");
  return patterns;
}

bool has_load_with_steps(const Scenario& scenario) {
  const auto loaded = deployment::deployment_of(scenario.lock_settings);
  return loaded && std::ranges::any_of((*loaded)->loads, [](const deployment::Load& load) {
           return load.steps.size() > 1;
         });
}

}  // namespace

std::string accepted_data_in(const std::string& id) {
  const std::string prefix = fmt::format("{}:", not_serializable_risk);
  return id.starts_with(prefix) ? id.substr(prefix.size()) : "";
}

SerialTest::SerialTest(const TestJob& job, const assess::Findings& findings)
    : job_(job), findings_(findings), is_only_check_(assess::needs_comparison(findings)) {}

bool SerialTest::is_due() const {
  if (!findings_.first_run || findings_.has_bug() || !findings_.divergence.empty()) return false;
  const Outcome& busy = *findings_.first_run;
  if (directed::unit_log_of(busy).requests.empty() || !busy.record.cluster.groups.empty())
    return false;
  if (!busy.gave_up.empty() && !is_only_check_) return false;
  if (job_.has_only_saved_runs) return !job_.saved_comparisons.empty();
  return is_only_check_ || (job_.shard.index == 0 && job_.request.serializable);
}

void SerialTest::run(const assess::LockType& type, WorkerPool& pool,
                     const std::function<void()>& on_start) {
  has_run_ = is_due();
  if (!has_run_) return;
  on_start();
  directed::OracleOptions options{
      .longest_stop = type.tolerated_delay > 0s ? type.tolerated_delay : Order().longest_stop,
      .accepted = accepted_data_of(job_),
      .has_only_saved = job_.has_only_saved_runs};
  for (const SavedRunOfTest& saved : job_.saved_comparisons)
    options.saved.push_back(saved.trial.scenario);
  directed::FreshRuns runs = assess::fresh_runs(job_.bounds, &pool);
  result_ = directed::compare_with_serial_orders(*findings_.first_run, options, runs);
  if (!result_.failure) return;
  Outcome outcome = assess::run_traced(result_.failure->scenario, job_.bounds);
  if (CancellationScope::is_cancelled()) outcome = *result_.failure;
  outcome.kept_for = {serializable_property};
  Verdict& verdict = outcome.verdicts.emplace_back();
  verdict.property = serializable_property;
  verdict.status = Status::violated;
  verdict.explanation = "the data matched no serial order";
  verdict.at = outcome.record.ended_at;
  if (result_.experiment)
    outcome.experiment = std::make_shared<const Experiment>(*result_.experiment);
  if (!CancellationScope::is_cancelled()) find_source_lines(outcome, job_.bounds);
  failure_ = std::move(outcome);
}

void SerialTest::complete(reports::TestReport& report) const {
  if (!has_run_) {
    if (job_.request.serializable && job_.shard.index == 0 && !job_.has_only_saved_runs)
      report.gaps.push_back({GapKind::not_tested, assess::overlapping_requests});
    if (job_.has_only_saved_runs && !job_.saved_comparisons.empty())
      report.gaps.push_back({GapKind::unchecked_saved_run, "the saved run was not checked"});
    return;
  }
  report.runs += result_.runs;
  const assess::ComparisonScope scope{is_only_check_, has_load_with_steps(job_.options.base),
                                      accepted_data_of(job_)};
  std::ranges::move(assess::comparison_gaps(result_, scope), std::back_inserter(report.gaps));
  if (assess::has_result(result_)) report.tested.emplace_back(assess::overlapping_requests);
  report.was_cut_short |= result_.was_cut_short && !failure_;
  if (failure_) {
    report.failures[assess::overlapping_requests] = {FindingKind::risk,
                                                     std::string(not_serializable_risk)};
    if (result_.was_cut_short && !result_.experiment)
      report.warnings.emplace_back(job_.budget && !report.was_interrupted
                                       ? "there was no time to find the cause, so raise --budget"
                                       : "the test ended before it had found the cause");
  }
  report_saved_comparisons(report);
}

void SerialTest::report_saved_comparisons(reports::TestReport& report) const {
  using Result = reports::SavedFindingResult::Result;
  const auto finding =
      std::ranges::find(report.findings, not_serializable_risk, &reports::TestFinding::id);
  for (std::size_t i = 0; i < result_.saved.size(); ++i) {
    const std::string& path = job_.saved_comparisons[i].path;
    if (result_.saved[i] == Status::violated && finding != report.findings.end()) {
      finding->saved = path;
      report.saved.push_back({path, Result::fails, "still fails"});
    } else if (result_.saved[i] == Status::holds) {
      report.saved.push_back({path, Result::passes,
                              accepted_data_of(job_).empty()
                                  ? "passes at each statement"
                                  : "passes, apart from the accepted data"});
    } else {
      report.saved.push_back({path, Result::not_tried, "was not checked"});
    }
  }
}

}  // namespace lockstep
