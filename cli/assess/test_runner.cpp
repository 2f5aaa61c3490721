#include "cli/assess/test_runner.hpp"

#include <atomic>
#include <chrono>
#include <filesystem>
#include <tuple>

#include <fmt/core.h>
#include "cli/assess/acceptance.hpp"
#include "cli/assess/catalog_fixes.hpp"
#include "cli/assess/saved_findings.hpp"
#include "cli/assess/serial_test.hpp"
#include "cli/assess/test_coverage.hpp"
#include "cli/assess/test_progress.hpp"
#include "cli/input/saved_scenarios.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/interrupt.hpp"
#include "core/cancellation.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/experiments/margins.hpp"
#include "harness/assess/experiments/reduction.hpp"
#include "harness/assess/search.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;

// Shares of an explicit budget. The rest is for ending the runs, and for the reports.
constexpr std::int64_t search_percent = 95;
constexpr std::int64_t search_percent_with_findings = 70;
constexpr std::int64_t shrink_percent = 87;
constexpr std::int64_t explain_percent = 100;

std::unique_ptr<assess::NarrowedPlan> plan_for(const TestJob& job) {
  std::vector<assess::SavedTrial> saved;
  for (const SavedRunOfTest& one : job.saved) {
    if (one.is_selected) saved.push_back(one.trial);
  }
  const auto make = supports_default_faults(job.options.base) ? assess::plan_for_model
                                                              : assess::plan_for_programs;
  return std::make_unique<assess::NarrowedPlan>(make(job.options, job.selection), job.selection,
                                                std::move(saved));
}

/// A finding that has been shrunk and explained.
struct Explained {
  reports::TestFinding finding;
  Outcome run{};
  std::optional<InvariantResult> doubtful_check{};  // With one, it is no finding.
};

class TestRun {
 public:
  TestRun(const TestJob& job, Terminal& terminal)
      : job_(job),
        plan_(plan_for(job)),
        progress_(terminal, job.budget.value_or(longest_test)),
        pool_(static_cast<unsigned>(job.request.workers)) {}

  FinishedTest run() {
    assess::Findings findings = search();
    std::vector<assess::Finding> list = findings.list;
    // A bug can cause any failure, so risks are reported only once there is none.
    if (findings.has_bug()) {
      std::erase_if(list, [](const auto& one) { return one.symptom.kind != FindingKind::bug; });
    }
    if (!list.empty()) progress_.show_explaining();
    std::vector<Explained> explained(list.size());
    pool_.for_each(list.size(),
                   [&](std::size_t i) { explained[i] = explain(list[i], findings.evidence); });
    SearchEnd end{interrupt_.flag(), progress_.estimate()};
    for (std::size_t i = list.size(); i-- > 0;) {
      if (!explained[i].doubtful_check) continue;
      end.doubtful_check = explained[i].doubtful_check;
      std::erase_if(findings.failures,
                    [&](const auto& one) { return one.second == list[i].symptom; });
      explained.erase(explained.begin() + static_cast<std::ptrdiff_t>(i));
      list.erase(list.begin() + static_cast<std::ptrdiff_t>(i));
    }
    SerialTest serial(job_, findings);
    if (std::optional<Explained> found = compare(serial)) explained.push_back(std::move(*found));
    FinishedTest finished{coverage_report(*plan_, findings, job_, end), {}};
    reports::TestReport& report = finished.report;
    std::vector<reports::TestFinding> all;
    all.reserve(explained.size());
    for (const Explained& one : explained) all.push_back(one.finding);
    const bool is_cluster = !server_groups_of(job_.options.base).empty();
    for (const std::size_t i : reports::order_of(all, is_cluster)) {
      report.findings.push_back(std::move(all[i]));
      finished.runs.push_back(std::move(explained[i].run));
      finished.conditions.push_back(i < list.size() ? list[i].trial.conditions
                                                    : std::vector<assess::Condition>());
    }
    report_saved_runs(job_, plan_->results(), report);
    serial.complete(report);
    for (const auto& [fault, symptom] : findings.failures) {
      reports::FaultResult& result = report.failures[fault] = {symptom.kind, symptom.id};
      // Shrinking may have renamed the finding.
      for (std::size_t i = 0; i < list.size(); ++i) {
        if (list[i].symptom.id == symptom.id)
          result = {explained[i].finding.kind, explained[i].finding.id};
      }
    }
    report.results = results_by_fault(findings, report);
    if (!plan_->type().is_program)
      recommend_locks(job_, finished, pool_, [this] { return has_used(explain_percent); });
    check_margins(report);
    warn_about_time(report);
    finished.search = findings;
    report.first_bug = progress_.first_bug();
    report.wall = Clock::now() - begin_;
    finished.code = interrupt_.flag() ? ExitCode::interrupted : exit_code_of(status_of(report));
    return finished;
  }

 private:
  void warn_about_time(reports::TestReport& report) const {
    if (was_hurried_) {
      report.warnings.emplace_back(
          "there was no time to shrink every finding, so a saved run may have more faults than it "
          "needs");
    }
    if (lacks_control_)
      report.warnings.emplace_back(
          "there was no time for a control run, so the invariant itself may be wrong");
  }

  assess::Findings search() {
    const assess::SearchOptions options{job_.budget.value_or(usual_model_budget),
                                        job_.request.runs,
                                        job_.bounds,
                                        job_.shard.index,
                                        job_.shard.count,
                                        [this] { return should_stop(); },
                                        [this](const assess::SearchProgress& progress,
                                               const std::optional<assess::Symptom>& symptom) {
                                          if (symptom && symptom->kind != FindingKind::note)
                                            has_findings_ = true;
                                          progress_.update(progress, symptom);
                                        }};
    return assess::search(*plan_, options, pool_);
  }

  std::optional<Explained> compare(SerialTest& serial) {
    const CancellationScope scope([this] { return has_used(search_percent); });
    serial.run(plan_->type(), [this](std::uint64_t runs) { progress_.show_comparing(runs); });
    const std::optional<Outcome>& run = serial.failure();
    if (!run) return std::nullopt;
    const std::string id(not_serializable_risk);
    const std::optional<std::string> reason = acceptance_of(job_, id);
    reports::Diagnosis diagnosis = reports::diagnose(*run).value_or(reports::Diagnosis());
    if (!diagnosis.differences.empty()) {
      diagnosis.fix.text +=
          fmt::format("{}If the difference is harmless, add --accept {}.",
                      diagnosis.fix.text.empty() ? "" : " ",
                      shell_word(id + ":" + diagnosis.differences.front().object));
    }
    return Explained{{.id = id,
                      .kind = FindingKind::risk,
                      .accepted = reason.has_value(),
                      .runs = 1,
                      .diagnosis = std::move(diagnosis),
                      .seed = run->scenario.seed,
                      .reason = reason.value_or("")},
                     *run};
  }

  /// Without a budget, only the search has a limit.
  bool has_used(std::int64_t percent) {
    return interrupt_.flag() ||
           (job_.budget && Clock::now() - begin_ >= *job_.budget / 100 * percent);
  }

  bool should_stop() {
    return has_used(has_findings_ ? search_percent_with_findings : search_percent) ||
           (!job_.budget && Clock::now() - begin_ >= longest_test);
  }

  /// Without the time for a run with a trace, the run that is at hand is explained.
  Outcome explained_run(assess::Reduction& reduction) {
    std::optional<CancellationScope> scope;
    if (plan_->type().is_program) scope.emplace([this] { return has_used(explain_percent); });
    Outcome outcome;
    if (!CancellationScope::is_cancelled())
      outcome = assess::run_traced(reduction.scenario(), job_.bounds);
    if (CancellationScope::is_cancelled()) outcome = *reduction.outcome();
    outcome.kept_for = {reduction.symptom().property};
    if (!outcome.failure.empty() || CancellationScope::is_cancelled() || interrupt_.flag())
      return outcome;
    if (!plan_->type().is_program) {
      const NamedScenario* const known = known_bug_of(outcome.scenario);
      add_counterfactuals(outcome,
                          known == nullptr ? nullptr : find_named_scenario(known->name + "-fixed"));
      return outcome;
    }
    find_needed_faults(outcome, [&](const Scenario& other) { return reduction.outcome_of(other); });
    if (!CancellationScope::is_cancelled()) try_fixes(outcome, std::nullopt, {});
    if (!CancellationScope::is_cancelled()) find_source_lines(outcome, job_.bounds);
    return outcome;
  }

  std::optional<InvariantResult> doubtful_check_of(const assess::Finding& finding,
                                                   const assess::TestEvidence& evidence,
                                                   assess::Reduction& reduction) {
    if (!finding.run || finding.symptom.property != "invariants") return std::nullopt;
    const CancellationScope scope([this] { return has_used(explain_percent); });
    auto check = assess::check_that_never_passes(
        finding.run->outcome, evidence.passed_invariants,
        [&](const Scenario& control) { return reduction.outcome_of(control); });
    if (!check || !CancellationScope::is_cancelled()) return check;
    lacks_control_ = true;
    return std::nullopt;
  }

  void add_margin(reports::TestFinding& finding, assess::Reduction& reduction) {
    const FaultScale* const scale = scale_of(finding.id);
    if (scale == nullptr || finding.kind != FindingKind::risk || !job_.measures_margins) return;
    if (job_.margins.contains(finding.id)) finding.relied_on = job_.margins.at(finding.id);
    const CancellationScope scope([this] { return has_used(explain_percent); });
    finding.margin = assess::measure_margin(
        *scale, reduction.scenario(), *plan_, finding.relied_on,
        [&](const Scenario& scenario) { return reduction.outcome_of(scenario); });
    finding.accepted &= !lacks_margin(finding);
  }

  Explained explain(const assess::Finding& finding, const assess::TestEvidence& evidence) {
    const assess::LockType type = plan_->type();
    assess::Reduction reduction(finding, type, job_.bounds);
    if (auto check = doubtful_check_of(finding, evidence, reduction))
      return {{}, {}, std::move(check)};
    const bool is_note = finding.symptom.kind == FindingKind::note;
    const std::optional<std::size_t> saved = finding.trial.saved;
    // A saved finding is small already, and a built-in scenario is a story that must stay whole.
    const bool is_small = saved && (job_.has_only_saved_runs || !job_.findings_directory.empty() ||
                                    known_bug_of(finding.trial.scenario) != nullptr);
    if (!is_note && !is_small) {
      const CancellationScope scope([this] { return has_used(shrink_percent); });
      reduction.shrink();
      if (CancellationScope::is_cancelled()) was_hurried_ = true;
    }
    const assess::Symptom& symptom = reduction.symptom();
    const std::optional<std::string> reason =
        symptom.kind == FindingKind::risk ? acceptance_of(job_, symptom.id) : std::nullopt;
    Explained explained{{.id = symptom.id,
                         .kind = symptom.kind,
                         .accepted = reason.has_value(),
                         .runs = finding.runs,
                         .seed = finding.trial.scenario.seed,
                         .reason = reason.value_or(""),
                         .rejected_a_write = finding.rejected_a_write}};
    if (type.is_program) {
      std::tie(explained.finding.found_after, explained.finding.found_after_cpu) =
          progress_.time_to(finding.symptom);
    }
    if (is_note) return explained;
    explained.run = explained_run(reduction);
    reports::Diagnosis& diagnosis = explained.finding.diagnosis;
    if (!explained.run.failure.empty()) {
      diagnosis = {.result = "the lock's code crashed", .cause = explained.run.failure};
      diagnosis.property = symptom.property;
      return explained;
    }
    diagnosis =
        reports::diagnose(explained.run)
            .value_or(reports::Diagnosis{.result = symptom.property + " was violated",
                                         .cause = "The failure did not recur with the same seed, "
                                                  "so the target is not deterministic."});
    add_margin(explained.finding, reduction);
    if (type.is_program && explained.run.trace.entries.empty() && diagnosis.fix.text.empty()) {
      diagnosis.fix.text = "There was no time to explain this finding. Reproduce it to see more.";
    }
    return explained;
  }

  const TestJob& job_;
  const Clock::time_point begin_ = Clock::now();
  const std::unique_ptr<assess::NarrowedPlan> plan_;
  std::atomic<bool> has_findings_ = false;
  std::atomic<bool> was_hurried_ = false;
  std::atomic<bool> lacks_control_ = false;
  InterruptScope interrupt_;
  TestProgress progress_;
  assess::WorkerPool pool_;
};

}  // namespace

ExitCode exit_code_of(reports::TestStatus status) {
  if (status == reports::TestStatus::pass) return ExitCode::met;
  return status == reports::TestStatus::unknown ? ExitCode::undecided : ExitCode::violation;
}

FinishedTest run_test(const TestJob& job, Terminal& terminal) {
  FinishedTest finished = TestRun(job, terminal).run();
  std::error_code absent;
  const std::string& target = job.request.scenario.lock;
  if (std::filesystem::is_regular_file(target, absent)) finished.report.file = target;
  if (!job.project.empty()) finished.report.file = job.project;
  for (reports::TestFinding& finding : finished.report.findings) {
    if (finding.kind != FindingKind::note) finding.reproduce = job.command + " -o out/test";
  }
  return finished;
}

}  // namespace lockstep
