#include "harness/assess/search.hpp"

#include <algorithm>
#include <deque>
#include <mutex>
#include <utility>

#include "core/cancellation.hpp"
#include "harness/assess/experiments/blame.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/status/stalls.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/plug_in.hpp"

namespace lockstep::assess {
namespace {

/// After a bug, a longer budget does not delay the answer.
constexpr Duration longest_search_after_bug = 60s;
/// The author of a plugin waits for that bug, and not for the results of the other faults.
constexpr Duration longest_search_after_bug_of_plugin = 5s;

constexpr int most_empty_rounds = 4;
/// The trials of one lock may reveal another. One that is left after these rounds forbids a pass.
constexpr int most_rounds_for_new_locks = 3;

/// A short run takes about as long as this many attempts.
constexpr std::uint64_t attempts_per_short_run = 6;

std::uint64_t work_of(const Trial& trial) {
  const bool has_faults = !trial.attempts.empty() || !trial.scenario.faults.empty();
  if (trial.is_probe && !(trial.is_optional && has_faults)) return 0;
  return 1 + trial.attempts.size() / attempts_per_short_run + trial.episode_faults.size();
}

/// It stands for the trials at new points until they are known.
std::uint64_t expected_work_after(const Trial& trial) {
  return trial.seeks_new_points ? 2 : 0;
}

/// A quick test ends at any bug.
bool has_final_bug(const Findings& findings, const SearchOptions& options) {
  if (findings.has_bug_without_fault && findings.has_bug_beyond_one_server()) return true;
  return options.runs &&
         (options.runs == 1 ? findings.has_bug() : findings.has_bug_beyond_one_server());
}

/// Runs a round's trials on several threads, and adds their results in the order of the trials.
class Round {
 public:
  /// `shards` split the trials, apart from the probes.
  Round(std::vector<Trial> all, std::uint64_t shards, Plan& plan, const SearchOptions& options,
        Findings& findings)
      : plan_(plan), options_(options), findings_(findings) {
    type_ = plan.type();
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!all[i].is_probe && i % shards != options.shard % shards) continue;
      progress_.work_planned += work_of(all[i]) + expected_work_after(all[i]);
      lanes_.emplace_back().steps.push_back({std::move(all[i])});
    }
    limit_ = lanes_.size();
    progress_.runs = findings.runs;
    if (!type_.is_program) {  // A model's rounds are alike, so the estimate covers all of them.
      progress_.work_done = findings.runs;
      progress_.work_planned =
          options.runs.value_or(static_cast<std::uint64_t>(options.budget / 1s) *
                                model_runs_per_second) /
              options.shards +
          progress_.work_planned;
    }
    progress_.is_new_round = type_.is_program;
    if (options.on_progress) options.on_progress(progress_, std::nullopt);
    progress_.is_new_round = false;
  }

  void run(WorkerPool& pool) {
    // Each kind of fault gets one run before any gets a second one.
    const std::size_t first = type_.is_program ? lanes_of_different_faults() : 0;
    pool.for_each(first, [this](std::size_t index) { run_lane(index, true); });
    if (!has_ended_) limit_ += postponed_.size();
    for (std::size_t i = first; Trial & trial : std::exchange(postponed_, {}))
      lanes_.emplace(lanes_.begin() + static_cast<std::ptrdiff_t>(i++))->steps = {
          {std::move(trial)}};
    pool.for_each(lanes_.size() - first,
                  [&](std::size_t index) { run_lane(first + index, false); });
    // After a stop, some results wait behind a trial that never ran.
    for (; added_ < limit_; ++added_) add(lanes_[added_]);
    for (; added_ < lanes_.size(); ++added_) add_unmade(lanes_[added_].steps.front().trial);
    for (const Trial& trial : postponed_) add_unmade(trial);
  }

 private:
  struct Step {
    Trial trial;
    std::optional<TrialResult> result{};
  };
  /// A trial of the round, and those that follow from it.
  struct Lane {
    std::deque<Step> steps;
    std::optional<Outcome> probe;
    std::vector<Trial> postponed;
    bool is_finished = false;
  };

  std::size_t lanes_of_different_faults() const {
    std::set<std::string_view> faults;
    for (std::size_t i = 0; i < lanes_.size(); ++i) {
      const Trial& trial = lanes_[i].steps.front().trial;
      if (!trial.saved && !faults.insert(trial.conditions.front().summary).second) return i;
    }
    return lanes_.size();
  }

  /// Returns nothing if the run was cut short.
  std::optional<TrialRun> make(const Trial& trial, std::size_t index) {
    std::unique_lock lock(mutex_);
    progress_.fault = trial.saved ? "saved runs" : trial.conditions.front().summary;
    if (options_.on_progress) options_.on_progress(progress_, std::nullopt);
    lock.unlock();
    TrialRun made = run_trial(trial, options_.bounds);
    if (CancellationScope::is_cancelled()) return std::nullopt;
    if (!type_.is_program) return made;
    if (is_first_ && options_.on_bug && !trial.is_silent) report_fresh_bug(trial, made, index);
    // The first probe also shows whether a program is deterministic.
    if (is_first_ && index == 0 && made.outcome.gave_up.empty() && made.outcome.failure.empty()) {
      Outcome checked = made.outcome;
      check_programs_repeat(checked, options_.bounds.events);
      if (!CancellationScope::is_cancelled()) made.outcome = std::move(checked);
    }
    return made;
  }

  void report_fresh_bug(const Trial& trial, const TrialRun& made, std::size_t index) {
    std::unique_lock lock(mutex_);
    if (index != added_ || has_ended_) return;  // An earlier lane may still end the search.
    TestEvidence evidence = findings_.evidence;
    lock.unlock();
    const std::optional<Symptom> symptom = classify(made.outcome, trial, type_);
    if (!symptom || symptom->kind != FindingKind::bug) return;
    evidence.add(evidence_of(made.outcome.record));
    options_.on_bug({{*symptom, trial, std::make_shared<TrialRun>(made)}, evidence, type_});
  }

  void report_kept_bugs() {
    std::unique_lock lock(mutex_);
    if (!type_.is_program || !options_.on_bug || !findings_.has_bug()) return;
    const Findings so_far = findings_;
    lock.unlock();
    for (const FailedTrial& one : so_far.list) {
      if (one.symptom.kind == FindingKind::bug)
        options_.on_bug({one, so_far.evidence, type_, true});
    }
  }

  void confirm(TrialResult& result, const Trial& trial, TrialRun& made, std::size_t index) {
    const auto run = [this](const Scenario& one) {
      return run_trial({one}, options_.bounds).outcome;
    };
    if (result.symptom && result.symptom->property == "no-left-lock" &&
        excuse_locks_kept_by_design(made.outcome, run))
      result = result_of(made, trial, type_);
    if (result.symptom && stalls_without_faults(made.outcome, *result.symptom, run)) {
      result.symptom.reset();
      result.stall = stall_without_faults;
    }
    // A bug of the first round was reported before the check that its run repeats.
    if (result.symptom && !is_first_ && options_.on_bug) report_fresh_bug(trial, made, index);
  }

  /// If a bug turns out to need no fault, the rest of the plan would only show it again.
  bool needs_control(const Trial& trial, const TrialRun& made, const TrialResult& result) const {
    return type_.is_program && options_.runs != 1 && !trial.is_silent && !trial.saved &&
           !trial.is_probe && result.symptom && result.symptom->kind == FindingKind::bug &&
           !made.outcome.record.faults.empty();
  }

  static Trial control_of(const TrialRun& made) {
    return {.scenario = without_faults(made.outcome.scenario, 1).front(),
            .conditions = {conditions::contention},
            .reports_risks = false,
            .is_optional = true};
  }

  void run_lane(std::size_t index, bool postpones) {
    const CancellationScope scope(options_.should_stop);
    report_kept_bugs();
    Lane& lane = lanes_[index];
    for (std::size_t i = 0; i < lane.steps.size() && is_wanted(index); ++i) {
      const Trial& trial = lane.steps[i].trial;
      std::optional<TrialRun> whole = make(trial, index);
      if (!whole) return;
      TrialRun& made = *whole;
      TrialResult& result = lane.steps[i].result.emplace(result_of(made, trial, type_));
      assign_blame(result, trial, known_causes_, type_, options_.bounds);
      if (type_.is_program && result.symptom && !trial.is_silent)
        confirm(result, trial, made, index);
      if (postpones && needs_control(trial, made, result)) lane.steps.push_back({control_of(made)});
      const bool ends_quick_test = options_.runs == 1 && !trial.is_silent && result.symptom &&
                                   result.symptom->kind == FindingKind::bug;
      std::uint64_t new_work = 0;
      for (Trial& next : plan_.follow_up(trial, made, result.is_conclusive)) {
        if (ends_quick_test) break;
        new_work += work_of(next) + expected_work_after(next);
        if (postpones && !trial.saved) {
          lane.postponed.push_back(std::move(next));
        } else {
          lane.steps.push_back({std::move(next)});
        }
      }
      if (trial.is_probe) lane.probe = made.outcome;
      if (result.symptom && type_.is_program)
        result.run = std::make_shared<TrialRun>(std::move(made));
      const std::lock_guard lock(mutex_);
      ++progress_.runs;
      progress_.work_planned = progress_.work_planned + new_work - expected_work_after(trial);
      progress_.work_done += work_of(trial);
      progress_.program_error = result.program_error;
      if (options_.on_progress)
        options_.on_progress(progress_, trial.is_silent ? std::nullopt : result.symptom);
    }
    const std::lock_guard lock(mutex_);
    lane.is_finished = true;
    for (; added_ < limit_ && lanes_[added_].is_finished; ++added_) add(lanes_[added_]);
  }

  bool is_wanted(std::size_t index) {
    const std::lock_guard lock(mutex_);
    return index < limit_ && !CancellationScope::is_cancelled();
  }

  void add_unmade(const Trial& trial) {
    findings_.plan(trial);
    const bool is_search = trial.is_optional && trial.is_probe && !trial.scenario.faults.empty();
    if (type_.is_program && trial.attempts.empty() && !is_search) ++findings_.missing_runs;
  }

  void add(Lane& lane) {
    for (const Step& step : lane.steps) {
      if (!step.result) {
        findings_.was_stopped = true;
        add_unmade(step.trial);
        continue;
      }
      findings_.plan(step.trial);
      findings_.add(step.trial, *step.result);
      const bool is_lost = !step.result->is_conclusive && step.trial.attempts.empty() &&
                           !step.trial.is_probe && !step.trial.saved && !step.trial.is_optional;
      if (type_.is_program && is_lost) ++findings_.missing_runs;
    }
    if (lane.probe && !findings_.first_run)
      findings_.first_run = std::make_shared<const Outcome>(*lane.probe);
    if (lane.probe) plan_.learn(lane.steps.front().trial, *lane.probe);
    has_ended_ |=
        type_.is_program && (has_final_bug(findings_, options_) || !findings_.divergence.empty());
    if (has_ended_) limit_ = std::min(limit_, added_ + 1);
    std::ranges::move(lane.postponed, std::back_inserter(postponed_));
    lane = {};
  }

  Plan& plan_;
  const SearchOptions& options_;
  Findings& findings_;
  const bool is_first_ = findings_.runs == 0;
  const KnownCauses known_causes_ = findings_.causes;  // of the earlier rounds
  LockType type_;
  std::mutex mutex_;
  std::deque<Lane> lanes_;
  std::vector<Trial> postponed_;  // by the lanes that were added
  bool has_ended_ = false;
  SearchProgress progress_;
  std::size_t added_ = 0;
  std::size_t limit_ = 0;  // Later lanes do not count, even if they have run.
};

bool has_requested_runs(const Findings& findings, std::uint64_t requested) {
  // Runs without a result are made up for, unless hardly any run has one.
  return findings.finished_trials >= requested + std::min(findings.unchecked_runs, requested - 1);
}

bool is_enough(const Findings& findings, const Plan& plan, const SearchOptions& options) {
  if (has_final_bug(findings, options)) return true;
  if (!plan.is_complete() || (plan.has_search_left(options.runs == 1) && !findings.has_bug()))
    return false;
  if (options.runs) return has_requested_runs(findings, *options.runs);
  if (!findings.has_bug()) return plan.has_used(options.budget);
  const bool is_plugin = needs_plug_in(findings.list.front().trial.scenario);
  return plan.has_used(std::min(
      options.budget, is_plugin ? longest_search_after_bug_of_plugin : longest_search_after_bug));
}

/// The locks that need trials of their own, which they count as having from now on.
std::map<std::string, LockEvidence> take_locks_without_trials(SeenLocks& seen) {
  std::map<std::string, LockEvidence> locks = seen.distinct();
  std::erase_if(locks, [](const auto& one) { return !one.second.is_reported; });
  if (locks.size() < 2) return {};
  std::erase_if(locks,
                [](const auto& one) { return one.second.has_trials || !one.second.sighting; });
  for (const auto& [name, lock] : locks) seen.by_family.at(name).has_trials = true;
  return locks;
}

/// Any run may reveal a lock, so each shard tests all that it has seen.
void test_each_lock(Plan& plan, const SearchOptions& options, Findings& findings,
                    WorkerPool& pool) {
  for (int round = 0; round < most_rounds_for_new_locks; ++round) {
    if (findings.was_stopped || !findings.divergence.empty() || findings.has_bug()) return;
    std::vector<Trial> trials = plan.trials_for_locks(take_locks_without_trials(findings.locks));
    if (trials.empty()) return;
    Round(std::move(trials), 1, plan, options, findings).run(pool);
  }
}

/// Only a sample of a plugin's runs has been repeated.
void check_that_findings_repeat(Findings& findings, const Bounds& bounds) {
  for (const FailedTrial& one : findings.list) {
    if (findings.divergence.empty() && needs_plug_in(one.trial.scenario))
      findings.divergence = watched_run(one.trial.scenario, {}, bounds).diverged;
  }
}

}  // namespace

Findings search(Plan& plan, const SearchOptions& options, WorkerPool& pool) {
  Findings findings;
  for (int empty_rounds = 0; !is_enough(findings, plan, options);) {
    std::vector<Trial> trials = plan.next_round();
    const std::size_t size = trials.size();
    Round round(std::move(trials), options.shards, plan, options, findings);
    findings.has_all_rounds = plan.is_complete();
    // --faults may leave nothing of a round, and the next one has other seeds.
    const bool may_go_on = options.runs && plan.is_complete() && !findings.planned.empty();
    empty_rounds = size == 0 ? empty_rounds + 1 : 0;
    if (empty_rounds > (may_go_on ? most_empty_rounds : 0)) break;
    round.run(pool);
    if (!findings.was_stopped) findings.finished_trials += size;
    if (plan.is_complete()) test_each_lock(plan, options, findings, pool);
    if (findings.was_stopped || !findings.divergence.empty()) break;
  }
  check_that_findings_repeat(findings, options.bounds);
  return findings;
}

}  // namespace lockstep::assess
