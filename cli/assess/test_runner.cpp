#include "cli/assess/test_runner.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <tuple>

#include "cli/assess/test_coverage.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/sweep/progress.hpp"
#include "core/program_settings.hpp"
#include "core/sorting.hpp"
#include "harness/assess/search.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;

// Shares of the budget. The rest is for the runs that are under way, and for the explanations.
constexpr std::int64_t search_percent = 90;
constexpr std::int64_t search_percent_with_findings = 70;
constexpr std::int64_t shrink_percent = 85;

ExitCode exit_code_of(reports::TestStatus status) {
  if (status == reports::TestStatus::pass) return ExitCode::met;
  return status == reports::TestStatus::unknown ? ExitCode::undecided : ExitCode::violation;
}

std::unique_ptr<assess::Plan> plan_for(const DrawOptions& options) {
  if (!server_groups_of(options.base).empty()) return assess::plan_for_cluster(options);
  if (runs_deployment(options.base)) return assess::plan_for_application(options);
  return supports_default_faults(options.base) ? assess::plan_for_model(options)
                                               : assess::plan_for_program(options);
}

/// The first finding names the result, so it must be one that damages data if there is any.
void put_worst_first(FinishedTest& finished) {
  std::vector<reports::TestFinding>& findings = finished.report.findings;
  const auto worst = std::ranges::max_element(
      findings, {}, [](const reports::TestFinding& one) { return one.diagnosis.severity; });
  const auto run = finished.runs.begin() + (worst - findings.begin());
  std::rotate(findings.begin(), worst, worst + 1);
  std::rotate(finished.runs.begin(), run, run + 1);
}

class TestRun {
 public:
  TestRun(const TestJob& job, Terminal& terminal)
      : job_(job),
        plan_(plan_for(job.options)),
        progress_(terminal, {}),
        pool_(static_cast<unsigned>(job.request.workers)) {}

  FinishedTest run() {
    const assess::SearchOptions options{
        job_.budget, job_.request.runs, job_.bounds,
        [this](const assess::Findings& so_far) { return should_stop(so_far); }};
    const assess::Findings findings = assess::search(*plan_, options, pool_);
    note_first_bug(findings);
    const std::vector<assess::Finding> list = to_report(findings);
    FinishedTest finished{coverage_report(*plan_, findings, job_),
                          std::vector<Outcome>(list.size())};
    reports::TestReport& report = finished.report;
    report.findings.resize(list.size());
    if (!list.empty() && progress_.due()) progress_.show("shrinking and explaining the findings");
    pool_.for_each(list.size(),
                   [&](std::size_t i) { report.findings[i] = explain(list[i], finished.runs[i]); });
    for (std::size_t i = 0; plan_->type().is_cluster && i < list.size(); ++i) {
      const auto found =
          std::ranges::find(findings.list, list[i].symptom, &assess::Finding::symptom);
      report.findings[i].found_after =
          found_after_.at(static_cast<std::size_t>(found - findings.list.begin()));
    }
    if (findings.has_bug()) put_worst_first(finished);
    report.first_bug = first_bug_;
    report.wall = Clock::now() - begin_;
    finished.code = interrupt_.flag() ? ExitCode::interrupted : exit_code_of(status_of(report));
    return finished;
  }

 private:
  bool has_used(std::int64_t percent) {
    return interrupt_.flag() || Clock::now() - begin_ >= job_.budget / 100 * percent;
  }

  void note_first_bug(const assess::Findings& so_far) {
    if (!first_bug_ && so_far.has_bug()) first_bug_ = Clock::now() - begin_;
    found_after_.resize(so_far.list.size(), Clock::now() - begin_);
  }

  bool should_stop(const assess::Findings& so_far) {
    note_first_bug(so_far);
    if (progress_.due()) progress_.show(progress_line(so_far));
    return has_used(so_far.list.empty() ? search_percent : search_percent_with_findings);
  }

  std::string progress_line(const assess::Findings& so_far) const {
    const auto count = [&](FindingKind kind) {
      const auto found = std::ranges::count_if(
          so_far.list, [kind](const assess::Finding& one) { return one.symptom.kind == kind; });
      return reports::counted(static_cast<std::uint64_t>(found), name_of(kind));
    };
    const Duration left = std::max<Duration>(job_.budget - (Clock::now() - begin_), 0s);
    return fmt::format("{}, {}, {}, at most {} s left", reports::counted(so_far.runs, "run"),
                       count(FindingKind::bug), count(FindingKind::risk), left / 1s);
  }

  bool is_accepted(const assess::Symptom& symptom) const {
    return symptom.kind == FindingKind::risk && accepts(job_.request, symptom.id);
  }

  /// A bug can cause any failure, so risks are reported only once there is none.
  std::vector<assess::Finding> to_report(const assess::Findings& findings) const {
    std::vector<assess::Finding> list = findings.list;
    if (findings.has_bug()) {
      std::erase_if(list, [](const auto& one) { return one.symptom.kind != FindingKind::bug; });
      return list;
    }
    sort_stably_by(list, [this](const assess::Finding& one) {
      // Whoever tests a cluster asks about its failover first.
      const bool comes_later = !plan_->type().is_cluster || one.symptom.id != "failover";
      return std::tuple(one.symptom.kind, is_accepted(one.symptom), comes_later,
                        std::ranges::find(risk_types, one.symptom.id, &RiskType::id));
    });
    return list;
  }

  reports::TestFinding explain(const assess::Finding& finding, Outcome& outcome) {
    const assess::Symptom& symptom = finding.symptom;
    reports::TestFinding explained{.id = symptom.id,
                                   .kind = symptom.kind,
                                   .accepted = is_accepted(symptom),
                                   .runs = finding.runs,
                                   .seed = finding.trial.scenario.seed};
    if (symptom.kind == FindingKind::note) return explained;
    const Scenario smallest =
        shrink_finding(finding, plan_->type(), [this](const Scenario& scenario) {
          if (has_used(shrink_percent)) return std::optional<Outcome>();
          return std::optional(assess::run_trial(scenario, job_.bounds));
        });
    outcome = assess::run_traced(smallest, job_.bounds);
    outcome.kept_for = {symptom.property};
    if (!outcome.failure.empty()) {
      explained.diagnosis = {.result = "the lock's code crashed", .cause = outcome.failure};
      explained.diagnosis.property = symptom.property;
      return explained;
    }
    if (!interrupt_.flag()) add_counterfactuals(outcome);
    explained.diagnosis = reports::diagnose(outcome).value_or(reports::Diagnosis{
        .result = symptom.property + " was violated",
        .cause =
            "The failure did not recur with the same seed, so the target is not deterministic."});
    return explained;
  }

  const TestJob& job_;
  const Clock::time_point begin_ = Clock::now();
  const std::unique_ptr<assess::Plan> plan_;
  std::optional<Duration> first_bug_;
  std::vector<Duration> found_after_;  // for each of Findings::list
  InterruptScope interrupt_;
  Progress progress_;
  assess::WorkerPool pool_;
};

}  // namespace

FinishedTest run_test(const TestJob& job, Terminal& terminal) {
  FinishedTest finished = TestRun(job, terminal).run();
  std::error_code absent;
  const std::string& target = job.request.scenario.lock;
  if (std::filesystem::is_regular_file(target, absent)) finished.report.file = target;
  for (reports::TestFinding& finding : finished.report.findings) {
    if (finding.kind != FindingKind::note) finding.reproduce = job.command + " -o out/test";
  }
  return finished;
}

}  // namespace lockstep
