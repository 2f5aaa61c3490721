#include "cli/assess/serial_test.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <list>
#include <ranges>

#include "cli/assess/test_coverage.hpp"
#include "core/cancellation.hpp"
#include "core/program_settings.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/director.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr const char* overlapping_requests = "overlapping requests against their serial orders";
constexpr std::size_t most_named_fields = 6;
constexpr std::size_t most_kept_runs = 200;

std::vector<std::string> accepted_data_of(const TestJob& job) {
  std::vector<std::string> patterns;
  std::ranges::transform(job.request.accepted, std::back_inserter(patterns), accepted_data_in);
  std::ranges::transform(std::views::keys(job.reasons), std::back_inserter(patterns),
                         accepted_data_in);
  std::erase(patterns, "");
  return patterns;
}

std::string uncompared_data(const std::set<std::string>& ignored) {
  std::vector<std::string> names(ignored.begin(), ignored.end());
  if (names.size() > most_named_fields) {
    names.resize(most_named_fields);
    names.push_back(fmt::format("{} more", ignored.size() - most_named_fields));
  }
  return fmt::format("data that varies between serial runs ({})", reports::listed(names));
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

bool lacks_only_a_check(const Outcome& run) {
  const ApplicationLog& application = run.record.application;
  return run.gave_up == nothing_to_check && !application.requests.empty();
}

SerialTest::SerialTest(const TestJob& job, const assess::Findings& findings)
    : job_(job), findings_(findings) {
  const bool lacks_rivals =
      !findings.evidence.has_invariants && !findings.saw_contention && findings.obstacle.empty();
  is_only_check_ = findings.first_run &&
                   (lacks_only_a_check(*findings.first_run) || lacks_rivals) &&
                   findings.list.empty();
}

bool SerialTest::is_due() const {
  if (!findings_.first_run || findings_.has_bug() || !findings_.divergence.empty()) return false;
  const Outcome& busy = *findings_.first_run;
  if (directed::unit_log_of(busy).requests.empty() || !busy.record.cluster.groups.empty())
    return false;
  if (!busy.gave_up.empty() && !is_only_check_) return false;
  if (job_.has_only_saved_runs) return !job_.saved_comparisons.empty();
  return is_only_check_ || (job_.shard.index == 0 && job_.request.serializable);
}

void SerialTest::run(const assess::LockType& type, const std::function<void()>& on_start) {
  has_run_ = is_due();
  if (!has_run_) return;
  on_start();
  directed::OracleOptions options{
      .longest_stop = type.tolerated_delay > 0s ? type.tolerated_delay : Order().longest_stop,
      .accepted = accepted_data_of(job_),
      .has_only_saved = job_.has_only_saved_runs};
  for (const SavedRunOfTest& saved : job_.saved_comparisons)
    options.saved.push_back(saved.trial.scenario);
  std::list<Outcome> known;  // The one that was used last comes last.
  result_ = directed::compare_with_serial_orders(
      *findings_.first_run, options, [&](const Scenario& scenario) {
        const auto found = std::ranges::find(known, scenario, &Outcome::scenario);
        if (found != known.end()) {
          known.splice(known.end(), known, found);
          return *found;
        }
        if (CancellationScope::is_cancelled()) return Outcome();
        ++runs_;
        if (known.size() == most_kept_runs) known.pop_front();
        return known.emplace_back(assess::run_trial({.scenario = scenario}, job_.bounds).outcome);
      });
  was_cut_short_ = CancellationScope::is_cancelled();
  if (!result_.failure) return;
  Outcome outcome = assess::run_traced(*result_.failure, job_.bounds);
  const auto untraced = std::ranges::find(known, *result_.failure, &Outcome::scenario);
  if (CancellationScope::is_cancelled() && untraced != known.end()) outcome = *untraced;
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

/// Nothing can show the effect of a fault, so a test that asks for one stays UNKNOWN.
void SerialTest::replace_missing_check(reports::TestReport& report) const {
  const bool asks_for_faults = std::ranges::any_of(
      job_.selection.risks, [](FaultId id) { return id != FaultId::contention; });
  const auto load =
      std::ranges::find(findings_.evidence.loads, false, &LoadEvidence::has_succeeded);
  if (load != findings_.evidence.loads.end()) {
    report.unknown = fmt::format("the load {} never succeeded", load->name);
    report.remedy = remedy_for_failed_load(*load);
  } else if (!asks_for_faults) {
    report.unknown = report.remedy = "";
  }
  if (job_.has_only_saved_runs) return;
  report.not_tested = {"crashes and all other faults (they need an [[invariant]] or a lock)",
                       "code that these runs did not reach"};
}

void SerialTest::report_gaps(reports::TestReport& report) const {
  const bool is_unfinished = was_cut_short_ && !failure_;
  if (is_unfinished && report.unknown.empty()) {
    report.unknown = fmt::format("the test ended after {}, which is too early",
                                 reports::counted(result_.compared, "interleaving"));
    report.remedy = "Give it more time with --budget, or test fewer loads at a time.";
  } else if (!result_.obstacle.empty() && report.unknown.empty()) {
    report.unknown = "the requests could not be compared with their serial orders";
    report.remedy = fmt::format("Fix this problem: {}.{}", result_.obstacle,
                                is_only_check_ ? " Or add an [[invariant]]." : "");
  }
  report.was_cut_short |= is_unfinished;
  if (was_cut_short_ && failure_ && !result_.experiment)
    report.warnings.emplace_back("there was no time to find the cause, so raise --budget");
  const bool is_tested = result_.obstacle.empty() && !is_unfinished;
  (is_tested ? report.tested : report.not_tested).emplace_back(overlapping_requests);
  if (result_.skipped > 0)
    report.not_tested.push_back(fmt::format(
        "{} of {}{}", reports::grouped(result_.skipped),
        reports::counted(result_.skipped + result_.compared, "interleaving"),
        was_cut_short_ ? "" : " (they have three requests or unrelated ones, or gave no result)"));
  if (has_load_with_steps(job_.options.base))
    report.not_tested.emplace_back("the responses before the last step of a request");
  if (!result_.ignored.empty()) report.not_tested.push_back(uncompared_data(result_.ignored));
  for (const std::string& pattern : accepted_data_of(job_))
    report.not_tested.push_back(pattern + " (its differences are accepted)");
}

void SerialTest::complete(reports::TestReport& report) const {
  if (!has_run_) {
    if (job_.request.serializable && job_.shard.index == 0 && !job_.has_only_saved_runs)
      report.not_tested.emplace_back(overlapping_requests);
    if (job_.has_only_saved_runs && !job_.saved_comparisons.empty() && report.unknown.empty())
      report.unknown = "the saved run was not checked";
    return;
  }
  report.runs += runs_;
  if (is_only_check_) replace_missing_check(report);
  report_gaps(report);
  if (failure_)
    report.failures[overlapping_requests] = {FindingKind::risk, std::string(not_serializable_risk)};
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
