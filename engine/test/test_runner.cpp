#include "engine/test/test_runner.hpp"

#include <fmt/core.h>

#include <atomic>
#include <chrono>
#include <mutex>

#include "core/cancellation.hpp"
#include "engine/recorded/endpoint_report.hpp"
#include "engine/recorded/load_recording.hpp"
#include "engine/saved/saved_results.hpp"
#include "engine/test/acceptance.hpp"
#include "engine/test/catalog_fixes.hpp"
#include "engine/test/exhaustive_search.hpp"
#include "engine/test/investigation.hpp"
#include "engine/test/line_coverage.hpp"
#include "engine/test/race_coverage.hpp"
#include "engine/test/race_test.hpp"
#include "engine/test/test_coverage.hpp"
#include "engine/test/test_progress.hpp"
#include "findings/ledger_gaps.hpp"
#include "harness/assess/search.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "programs/workers/slow_runs.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;

// Shares of an explicit budget. The rest is for ending the runs, and for the reports.
constexpr std::int64_t search_percent = 95;
constexpr std::int64_t search_percent_with_findings = 70;
constexpr std::int64_t race_percent_with_findings = 80;
constexpr std::int64_t shrink_percent = 87;
constexpr std::int64_t explain_percent = 100;

std::unique_ptr<assess::NarrowedPlan> plan_for(const TestJob& job) {
  std::vector<assess::SavedTrial> saved;
  std::ranges::transform(job.saved, std::back_inserter(saved), &SavedRunOfTest::trial);
  const auto make = supports_default_faults(job.options.base) ? assess::plan_for_model
                                                              : assess::plan_for_programs;
  assess::FaultSelection selection = job.selection;
  // Accepting all risks must not hide a lock that was meant to have a lease.
  const std::string crash(name_of(FaultId::client_crash));
  selection.accepts_dead_holders |=
      job.accepted.reasons.contains(crash) || std::ranges::count(job.accepted.typed, crash) > 0;
  return std::make_unique<assess::NarrowedPlan>(make(job.options, selection), job.selection,
                                                std::move(saved));
}

class TestRun {
 public:
  TestRun(const TestJob& job, JobObserver& observer)
      : is_quiet_(!observer.wants_progress()),
        is_interrupted_(observer.interrupted()),
        progress_(observer, job.budget.value_or(longest_test)),
        cache_(job),
        job_(prepared(job)),
        plan_(plan_for(job_)),
        pool_(job.workers) {}

  FinishedTest run() {
    assess::Findings findings = search();
    const Fact exhaustive_bound = exhaust_small_run(findings);
    const TestProgress::Phase phase(progress_, "completing the report");
    SearchEnd end{.estimate = progress_.estimate()};
    std::vector<Finding> all = investigate(findings, end);
    TestedRaces races = races_before_search(job_, findings, plan_->type());
    if (!end.doubtful_check)
      std::ranges::move(find_races(races, findings), std::back_inserter(all));
    const Fact lines = line_coverage(findings, all);
    end.relies_on_comparison = races.has_run && races.is_only_check;
    end.experiments = races.result.experiments;
    end.was_interrupted = is_interrupted_;
    const assess::SearchScope scope = scope_of(job_, *plan_, end);
    FinishedTest finished{coverage_report(*plan_, findings, job_, scope)};
    TestReport& report = finished.report;
    report.facts.insert(report.facts.end(), {exhaustive_bound, lines});
    for (const std::size_t i : order_of(all, is_cluster()))
      report.findings.push_back(std::move(all[i]));
    name_findings(report.findings);
    report_saved_runs(job_, plan_->results(), assess::could_show_fix(findings, scope), report);
    report_races(races, job_, findings, report);
    settle_saved_findings(job_, report);
    report_endpoints(job_, findings, races.result, report);
    for (const auto& [fault, symptom] : findings.failures) {
      const auto shrunk = shrunk_.find(symptom.id);
      report.failures[fault] =
          shrunk == shrunk_.end() ? FaultResult{symptom.kind, symptom.id} : shrunk->second;
    }
    report.results = results_by_fault(findings, report);
    if (!plan_->type().is_program)
      recommend_locks(job_, report, pool_, [this] { return has_used(explain_percent); });
    check_margins(report);
    std::ranges::move(gaps_of(report.ledger), std::back_inserter(report.gaps));
    warn_about_time(report);
    finished.search = findings;
    report.first_bug = progress_.first_bug();
    report.wall = Clock::now() - begin_;
    finished.was_interrupted = is_interrupted_;
    return finished;
  }

 private:
  TestJob prepared(const TestJob& job) {
    const auto is_late = [&] { return has_used(job, search_percent); };
    return with_recorded_loads(with_warm_up(job, is_late), progress_, cache_, is_late);
  }

  void warn_about_time(TestReport& report) const {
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
                                  job_.runs,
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

  Fact exhaust_small_run(assess::Findings& findings) {
    if (plan_->type().is_program) return {};
    const TestProgress::Phase phase(progress_, "searching exhaustively");
    return search_exhaustively(job_, *plan_, findings, [this] { return should_stop(); });
  }

  /// Only a whole test without a bug says something about the code that it did not reach.
  Fact line_coverage(const assess::Findings& findings, const std::vector<Finding>& found) {
    if (job_.runs == 1 || !job_.selection.is_all || job_.shard.count > 1 || findings.was_stopped ||
        job_.has_only_saved_runs || !job_.shows_report ||
        std::ranges::count(found, FindingKind::bug, &Finding::kind) > 0)
      return {};
    const TestProgress::Phase phase(progress_, "measuring the line coverage");
    return measure_line_coverage(findings.varied_runs.scenarios(), job_.bounds, pool_,
                                 [this] { return has_used(explain_percent); });
  }

  std::vector<Finding> find_races(TestedRaces& races, const assess::Findings& findings) {
    std::optional<CancellationScope> scope;
    scope.emplace([this, end = Clock::now() + longest_test] {
      return has_used(has_races_ ? race_percent_with_findings : search_percent) ||
             (!job_.budget && Clock::now() >= end);
    });
    races.options.on_finding = [this](const Finding&) { has_races_ = true; };
    search_races(races, job_, findings, cache_, pool_, progress_);
    scope.reset();
    scope.emplace([this] { return has_used(explain_percent); });
    const TestProgress::Phase phase(
        progress_, "trying later requests, finding the source lines, and trying fixes");
    return take_findings(races, job_, plan_->type(), pool_);
  }

  /// Without a budget, only the searches for faults and for races have a limit.
  bool has_used(const TestJob& job, std::int64_t percent) {
    return is_interrupted_ || (job.budget && Clock::now() - begin_ >= *job.budget / 100 * percent);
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
    const assess::FailedTrial& found = early.failed;
    progress_.note(found.symptom);
    const std::unique_lock lock(early_mutex_, std::try_to_lock);
    // A search with a limit needs its time, or ends at once. Shrinking needs the type of the lock.
    const bool may_explain = early.is_kept && !job_.budget && !job_.runs && plan_->is_complete();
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
    if (!is_interrupted_) progress_.announce("BUG cause: " + bug->finding().diagnosis.cause);
    early_ = std::move(bug);
  }

  /// A failure of an invariant that never passes is no finding, and goes into `end` instead.
  std::vector<std::unique_ptr<Investigation>> confirm(std::vector<assess::FailedTrial>& list,
                                                      assess::Findings& findings, SearchEnd& end) {
    std::vector<std::unique_ptr<Investigation>> all(list.size());
    for (std::size_t i = 0; i < list.size(); ++i) {
      const bool has_begun = early_ && early_->found().run == list[i].run;
      all[i] = has_begun ? std::exchange(early_, nullptr)
                         : std::make_unique<Investigation>(list[i], plan_->type(), context_);
    }
    std::vector<Investigation::Control> controls(list.size());
    pool_.for_each(all.size(), [&](std::size_t i) {
      const Investigation::Control& control = controls[i] =
          all[i]->check_invariant(findings.evidence);
      if (control.was_cut_short) lacks_control_ = true;
      if (control.doubtful_check) return;
      all[i]->shrink();
      if (all[i]->finding().kind == FindingKind::bug && list[i].run && !control.was_cut_short)
        announce_bug(list[i].run->outcome, list[i].symptom.property);
    });
    for (std::size_t i = list.size(); i-- > 0;) {
      if (!controls[i].doubtful_check) continue;
      end.doubtful_check = controls[i].doubtful_check;
      std::erase_if(findings.failures,
                    [&](const auto& one) { return one.second == list[i].symptom; });
      all.erase(all.begin() + static_cast<std::ptrdiff_t>(i));
      list.erase(list.begin() + static_cast<std::ptrdiff_t>(i));
    }
    return all;
  }

  std::vector<Finding> investigate(assess::Findings& findings, SearchEnd& end) {
    std::vector<assess::FailedTrial> list = findings.list;
    // A bug can cause any failure, so risks are reported only once there is none.
    if (findings.has_bug()) {
      std::erase_if(list, [](const auto& one) { return one.symptom.kind != FindingKind::bug; });
    }
    const std::vector<std::unique_ptr<Investigation>> confirmed = confirm(list, findings, end);
    explain_what_is_shown(confirmed);
    std::vector<Finding> all;
    for (std::size_t i = 0; i < list.size(); ++i) {
      const Finding& one = all.emplace_back(confirmed[i]->take_finding(list[i]));
      shrunk_[list[i].symptom.id] = {one.kind, one.id};
      findings.correct_blame(list[i], {one.kind, one.id, list[i].symptom.property});
      if (plan_->type().is_program && one.kind == FindingKind::bug)
        findings.blame_needed_faults(list[i], one.run, plan_->type());
    }
    return all;
  }

  void explain_what_is_shown(const std::vector<std::unique_ptr<Investigation>>& all) {
    const auto is_bug = [](const auto& one) { return one->finding().kind == FindingKind::bug; };
    if (std::ranges::any_of(all, is_bug)) {
      return pool_.for_each(all.size(), [&](std::size_t i) {
        if (is_bug(all[i])) all[i]->explain();
      });
    }
    std::vector<Finding> findings(all.size());
    pool_.for_each(all.size(), [&](std::size_t i) {
      // Only these margins can change the order. The others must not use up the time for a cause.
      const std::string& id = all[i]->finding().id;
      const auto has_id = [&](const auto& one) { return one->finding().id == id; };
      if (job_.accepted.margins.contains(id) || std::ranges::count_if(all, has_id) > 1)
        all[i]->measure_margin();
      findings[i] = all[i]->finding();
    });
    const std::vector<std::size_t> order = order_of(findings, is_cluster());
    pool_.for_each(order.size(), [&](std::size_t i) {
      Investigation& one = *all[order[i]];
      const bool is_shown =
          job_.shows_every_cause || !plan_->type().is_program || (i == 0 && is_open(one.finding()));
      if (job_.shows_report && is_shown) one.explain();
      one.measure_margin();
    });
  }

  const bool is_quiet_;
  const std::atomic<bool>& is_interrupted_;
  const Clock::time_point begin_ = Clock::now();
  std::atomic<bool> has_findings_ = false;
  std::atomic<bool> has_races_ = false;
  std::atomic<bool> lacks_control_ = false;
  TestProgress progress_;
  workers::SlowRunListener slow_runs_{
      [this](const std::string& note) { progress_.announce("note: " + note); }};
  RaceCache cache_;
  const TestJob job_;
  const std::unique_ptr<assess::NarrowedPlan> plan_;
  InvestigationContext context_{job_,
                                *plan_,
                                progress_,
                                is_interrupted_,
                                [this] { return has_used(shrink_percent); },
                                [this] { return has_used(explain_percent); }};
  std::atomic<bool> has_announced_ = false;
  std::mutex early_mutex_;  // for the next two, during the search
  std::unique_ptr<Investigation> early_;
  std::set<std::string> doubted_;  // the bugs whose invariant may be wrong
  /// By Symptom::id, because shrinking may rename a finding.
  std::map<std::string, FaultResult> shrunk_;
  WorkerPool pool_;
};

}  // namespace

FinishedTest run_test(const TestJob& job, JobObserver& observer) {
  FinishedTest finished = TestRun(job, observer).run();
  if (const std::optional<TestJob> wider = job_for_retired_finding(job, finished.report)) {
    std::vector<SavedFindingResult> saved = std::move(finished.report.saved);
    finished = TestRun(*wider, observer).run();
    finished.report.saved = std::move(saved);
  }
  finished.report.file = job.file;
  for (Finding& finding : finished.report.findings) {
    if (finding.kind != FindingKind::note) finding.reproduce = job.command + " -o out/test";
  }
  return finished;
}

}  // namespace lockstep
