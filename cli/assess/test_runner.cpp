#include "cli/assess/test_runner.hpp"

#include <fmt/core.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <mutex>

#include "cli/assess/acceptance.hpp"
#include "cli/assess/catalog_fixes.hpp"
#include "cli/assess/investigation.hpp"
#include "cli/assess/race_test.hpp"
#include "cli/assess/recorded/endpoint_report.hpp"
#include "cli/assess/recorded/load_recording.hpp"
#include "cli/assess/saved_results.hpp"
#include "cli/assess/test_coverage.hpp"
#include "cli/assess/test_progress.hpp"
#include "cli/support/interrupt.hpp"
#include "core/cancellation.hpp"
#include "harness/assess/search.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "programs/workers/slow_runs.hpp"
#include "reports/assess/ledger_gaps.hpp"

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
  std::ranges::transform(job.saved, std::back_inserter(saved), &SavedRunOfTest::trial);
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
      : is_quiet_(terminal.quiet),
        progress_(terminal, job.budget.value_or(longest_test)),
        job_(prepared(job)),
        plan_(plan_for(job_)),
        pool_(static_cast<unsigned>(job.request.workers)) {}

  FinishedTest run() {
    assess::Findings findings = search();
    std::vector<assess::Finding> list = findings.list;
    // A bug can cause any failure, so risks are reported only once there is none.
    if (findings.has_bug()) {
      std::erase_if(list, [](const auto& one) { return one.symptom.kind != FindingKind::bug; });
    }
    const TestProgress::Phase phase(progress_, "completing the report");
    std::vector<Explained> explained = investigate(list, findings.evidence);
    SearchEnd end{interrupt_.flag(), progress_.estimate()};
    for (std::size_t i = list.size(); i-- > 0;) {
      if (!explained[i].doubtful_check) continue;
      end.doubtful_check = explained[i].doubtful_check;
      std::erase_if(findings.failures,
                    [&](const auto& one) { return one.second == list[i].symptom; });
      explained.erase(explained.begin() + static_cast<std::ptrdiff_t>(i));
      list.erase(list.begin() + static_cast<std::ptrdiff_t>(i));
    }
    for (std::size_t i = 0; i < list.size(); ++i) {
      const reports::TestFinding& shrunk = explained[i].finding;
      findings.correct_blame(list[i], {shrunk.kind, shrunk.id, list[i].symptom.property});
      if (plan_->type().is_program && shrunk.kind == FindingKind::bug)
        findings.blame_needed_faults(list[i], explained[i].run, plan_->type());
    }
    std::vector<reports::TestFinding> all;
    std::vector<Outcome> runs;
    for (Explained& one : explained) {
      all.push_back(one.finding);
      runs.push_back(std::move(one.run));
    }
    RaceTest races(job_, findings, plan_->type());
    if (!end.doubtful_check) find_races(races, all, runs);
    end.relies_on_comparison = races.was_only_check();
    end.experiments = races.result().experiments;
    end.was_interrupted = interrupt_.flag();
    const assess::SearchScope scope = scope_of(job_, *plan_, end);
    FinishedTest finished{coverage_report(*plan_, findings, job_, scope), {}};
    reports::TestReport& report = finished.report;
    for (const std::size_t i : reports::order_of(all, is_cluster())) {
      report.findings.push_back(std::move(all[i]));
      finished.runs.push_back(std::move(runs[i]));
      finished.conditions.push_back(i < list.size() ? list[i].trial.conditions
                                                    : std::vector<assess::Condition>());
    }
    reports::name_findings(report.findings);
    report_saved_runs(job_, plan_->results(), assess::could_show_fix(findings, scope), report);
    races.complete(report);
    settle_saved_findings(job_, report);
    report_endpoints(job_, findings, races.result(), report);
    for (const auto& [fault, symptom] : findings.failures) {
      report.failures[fault] = {symptom.kind, symptom.id};
      // Shrinking may have renamed the finding.
      for (std::size_t i = 0; i < list.size(); ++i) {
        if (list[i].symptom.id == symptom.id)
          report.failures[fault] = {explained[i].finding.kind, explained[i].finding.id};
      }
    }
    report.results = results_by_fault(findings, report);
    if (!plan_->type().is_program)
      recommend_locks(job_, finished, pool_, [this] { return has_used(explain_percent); });
    check_margins(report);
    std::ranges::move(reports::gaps_of(report.ledger), std::back_inserter(report.gaps));
    warn_about_time(report);
    finished.search = findings;
    report.first_bug = progress_.first_bug();
    report.wall = Clock::now() - begin_;
    finished.code = interrupt_.flag() ? ExitCode::interrupted : exit_code_of(status_of(report));
    return finished;
  }

 private:
  TestJob prepared(const TestJob& job) {
    const auto is_late = [&] { return has_used(job, search_percent); };
    return with_recorded_loads(with_warm_up(job, is_late), progress_, is_late);
  }

  void warn_about_time(reports::TestReport& report) const {
    if (context_.was_hurried) {
      report.warnings.emplace_back(
          "there was no time to shrink every finding, so a smaller run may fail too");
    }
    if (lacks_control_)
      report.warnings.emplace_back(
          "there was no time for a control run, so the invariant itself may be wrong");
  }

  assess::Findings search() {
    assess::SearchOptions options{job_.budget.value_or(usual_model_budget),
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
    if (!is_quiet_) options.on_bug = std::bind_front(&TestRun::answer_early, this);
    return assess::search(*plan_, options, pool_);
  }

  void find_races(RaceTest& races, std::vector<reports::TestFinding>& findings,
                  std::vector<Outcome>& runs) {
    std::optional<CancellationScope> scope;
    scope.emplace([this, end = Clock::now() + longest_test] {
      return has_used(search_percent) || (!job_.budget && Clock::now() >= end);
    });
    races.run(pool_, progress_);
    scope.reset();
    scope.emplace([this] { return has_used(explain_percent); });
    const TestProgress::Phase phase(progress_, "finding the source lines");
    races.explain(pool_, findings, runs);
  }

  /// Without a budget, only the searches for faults and for races have a limit.
  bool has_used(const TestJob& job, std::int64_t percent) {
    return interrupt_.flag() ||
           (job.budget && Clock::now() - begin_ >= *job.budget / 100 * percent);
  }
  bool has_used(std::int64_t percent) { return has_used(job_, percent); }

  bool should_stop() {
    return has_used(has_findings_ ? search_percent_with_findings : search_percent) ||
           (!job_.budget && Clock::now() - begin_ >= longest_test);
  }

  bool is_cluster() const { return !server_groups_of(job_.options.base).empty(); }

  void announce_bug(Outcome run, const std::string& property) {
    if (is_quiet_ || has_announced_.exchange(true)) return;
    run.kept_for = {property};
    const std::optional<Diagnosis> diagnosis = diagnose(run);
    progress_.announce("BUG found: " +
                       (diagnosis ? diagnosis->result : property + " was violated"));
  }

  /// Prints the first bug and its cause while the search goes on.
  void answer_early(const assess::EarlyBug& early) {
    const assess::Finding& found = early.finding;
    progress_.note(found.symptom);
    const std::unique_lock lock(early_mutex_, std::try_to_lock);
    // A search with a limit needs its time, or ends at once. Shrinking needs the type of the lock.
    const bool may_explain =
        early.is_kept && !job_.budget && !job_.request.runs && plan_->is_complete();
    if (!lock || early_ || (has_announced_ && !may_explain) || doubted_.contains(found.symptom.id))
      return;
    auto bug = std::make_unique<Investigation>(found, early.type, context_);
    const Investigation::Control control = bug->check_invariant(early.evidence);
    if (control.doubtful_check || control.was_cut_short) {
      doubted_.insert(found.symptom.id);
      return;
    }
    announce_bug(found.run->outcome, found.symptom.property);
    if (!may_explain) return;
    bug->shrink();
    bug->explain();
    if (!interrupt_.flag()) progress_.announce("BUG cause: " + bug->finding().diagnosis.cause);
    early_ = std::move(bug);
  }

  std::vector<Explained> investigate(const std::vector<assess::Finding>& list,
                                     const assess::TestEvidence& evidence) {
    std::vector<std::unique_ptr<Investigation>> all(list.size());
    for (std::size_t i = 0; i < list.size(); ++i) {
      const bool has_begun = early_ && early_->found().run == list[i].run;
      all[i] = has_begun ? std::exchange(early_, nullptr)
                         : std::make_unique<Investigation>(list[i], plan_->type(), context_);
    }
    std::vector<Explained> explained(list.size());
    pool_.for_each(all.size(), [&](std::size_t i) {
      const Investigation::Control control = all[i]->check_invariant(evidence);
      if (control.was_cut_short) lacks_control_ = true;
      explained[i].doubtful_check = control.doubtful_check;
      if (control.doubtful_check) return;
      all[i]->shrink();
      if (all[i]->finding().kind == FindingKind::bug && list[i].run && !control.was_cut_short)
        announce_bug(list[i].run->outcome, list[i].symptom.property);
    });
    std::vector<Investigation*> confirmed;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!explained[i].doubtful_check) confirmed.push_back(all[i].get());
    }
    explain_what_is_shown(std::move(confirmed));
    for (std::size_t i = 0; i < all.size(); ++i) {
      explained[i].finding = all[i]->finding();
      explained[i].finding.runs = list[i].runs;
      explained[i].finding.rejected_a_write = list[i].rejected_a_write;
      explained[i].run = all[i]->take_run();
    }
    return explained;
  }

  void explain_what_is_shown(std::vector<Investigation*> all) {
    const auto is_bug = [](const auto* one) { return one->finding().kind == FindingKind::bug; };
    if (std::ranges::any_of(all, is_bug)) {
      std::erase_if(all, std::not_fn(is_bug));
      return pool_.for_each(all.size(), [&](std::size_t i) { all[i]->explain(); });
    }
    std::vector<reports::TestFinding> findings(all.size());
    pool_.for_each(all.size(), [&](std::size_t i) {
      // Only these margins can change the order. The others must not use up the time for a cause.
      const std::string& id = all[i]->finding().id;
      const auto has_id = [&](const auto* one) { return one->finding().id == id; };
      if (job_.margins.contains(id) || std::ranges::count_if(all, has_id) > 1)
        all[i]->measure_margin();
      findings[i] = all[i]->finding();
    });
    const std::vector<std::size_t> order = reports::order_of(findings, is_cluster());
    pool_.for_each(order.size(), [&](std::size_t i) {
      Investigation& one = *all[order[i]];
      if (job_.shows_every_cause || !plan_->type().is_program || (i == 0 && is_open(one.finding())))
        one.explain();
      one.measure_margin();
    });
  }

  const bool is_quiet_;
  const Clock::time_point begin_ = Clock::now();
  std::atomic<bool> has_findings_ = false;
  std::atomic<bool> lacks_control_ = false;
  InterruptScope interrupt_;
  TestProgress progress_;
  workers::SlowRunListener slow_runs_{
      [this](const std::string& note) { progress_.announce("note: " + note); }};
  const TestJob job_;
  const std::unique_ptr<assess::NarrowedPlan> plan_;
  InvestigationContext context_{job_,
                                *plan_,
                                progress_,
                                interrupt_.flag(),
                                [this] { return has_used(shrink_percent); },
                                [this] { return has_used(explain_percent); }};
  std::atomic<bool> has_announced_ = false;
  std::mutex early_mutex_;  // for the next two, during the search
  std::unique_ptr<Investigation> early_;
  std::set<std::string> doubted_;  // the bugs whose invariant may be wrong
  WorkerPool pool_;
};

}  // namespace

ExitCode exit_code_of(TestStatus status) {
  if (status == TestStatus::pass) return ExitCode::met;
  return status == TestStatus::unknown ? ExitCode::undecided : ExitCode::violation;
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
