#include "harness/assess/search.hpp"

#include <mutex>
#include <optional>
#include <utility>

#include "core/violation.hpp"
#include "harness/plug_in.hpp"

namespace lockstep::assess {
namespace {

// The work for one second of the budget. Two cores need about half of that second for it.
constexpr std::uint64_t program_runs_per_second = 3;
constexpr std::uint64_t cluster_events_per_second = 15'000;
constexpr std::uint64_t seconds_per_cluster_run = 6;
constexpr std::uint64_t model_runs_per_second = 150;
constexpr std::uint64_t model_events_per_second = 300'000;

/// A program's runs are slow, so the search for a second bug does not delay the answer for long.
constexpr std::size_t program_runs_after_bug = 10;

/// A plan needs these to try every condition once. Only the clock can cut them short.
constexpr std::uint64_t required_program_rounds = 3;
constexpr std::uint64_t required_model_rounds = 2;

bool work_is_done(const Findings& findings, std::uint64_t rounds, const LockType& type,
                  const SearchOptions& options) {
  const bool is_program = type.is_program;
  if (rounds < (is_program ? required_program_rounds : required_model_rounds)) return false;
  if (options.runs) return findings.runs >= *options.runs;
  const auto seconds = static_cast<std::uint64_t>(options.budget / 1s);
  if (type.is_cluster) {
    return findings.runs >= seconds / seconds_per_cluster_run ||
           findings.events >= seconds * cluster_events_per_second;
  }
  if (is_program) return findings.runs >= seconds * program_runs_per_second;
  return findings.runs >= seconds * model_runs_per_second ||
         findings.events >= seconds * model_events_per_second;
}

/// Runs trials on several threads, and adds their results in the order of the trials.
class Round {
 public:
  Round(Plan& plan, const SearchOptions& options, Findings& findings)
      : plan_(plan),
        options_(options),
        findings_(findings),
        trials_(plan.next_round()),
        type_(plan.type()),
        finished_(trials_.size()) {}

  std::size_t size() const { return trials_.size(); }

  void run(std::size_t index) {
    if (!should_run(index)) return;
    const Trial& trial = trials_[index];
    Outcome outcome = trial.is_probe ? probe(trial) : run_trial(trial.scenario, options_.bounds);
    Finished finished{result_of(outcome, trial, type_)};
    if (trial.is_probe) finished.probe = std::move(outcome);
    const std::lock_guard lock(mutex_);
    finished_[index] = std::move(finished);
    for (; added_ < limit_ && finished_[added_]; ++added_) add(added_);
  }

  /// After a stop, some results wait behind a trial that never ran.
  void add_remaining() {
    for (; added_ < limit_; ++added_) add(added_);
  }

 private:
  struct Finished {
    TrialResult result;
    std::optional<Outcome> probe{};
  };

  bool should_run(std::size_t index) {
    const std::lock_guard lock(mutex_);
    if (index >= limit_) return false;
    if (!findings_.was_stopped && options_.should_stop) {
      findings_.was_stopped = options_.should_stop(findings_);
    }
    return !findings_.was_stopped;
  }

  Outcome probe(const Trial& trial) const {
    // The first probe also shows whether a program is deterministic, because it is run twice.
    if (is_first_) return watched_run(trial.scenario, {.trace = true}, options_.bounds);
    return run_traced(trial.scenario, options_.bounds);
  }

  void add(std::size_t index) {
    const std::optional<Finished> finished = std::exchange(finished_[index], std::nullopt);
    if (!finished) return;
    findings_.add(trials_[index], finished->result);
    if (const std::optional<Outcome>& probe = finished->probe) plan_.learn(trials_[index], *probe);
    if (type_.is_program && findings_.has_bug()) {
      limit_ = std::min(limit_, index + 1 + (type_.is_cluster ? 0 : program_runs_after_bug));
    }
  }

  Plan& plan_;
  const SearchOptions& options_;
  Findings& findings_;
  const bool is_first_ = findings_.runs == 0;
  const std::vector<Trial> trials_;
  const LockType type_;
  std::mutex mutex_;
  std::vector<std::optional<Finished>> finished_;
  std::size_t added_ = 0;
  std::size_t limit_ = trials_.size();  // Later trials do not count, even if they have run.
};

}  // namespace

Outcome run_trial(const Scenario& scenario, const Bounds& bounds) {
  // All trials of a program share a few seeds, so run_by_origin() might run each of them twice.
  if (!needs_plug_in(scenario)) return run(scenario, {.event_limit = bounds.events});
  Outcome outcome = run_by_origin(scenario, bounds);
  // A plugin runs in a child process, which returns no record. Only a failure needs one.
  if (first_violation_of(outcome) == nullptr) return outcome;
  return watched_run(scenario, {}, bounds);
}

Outcome run_traced(const Scenario& scenario, const Bounds& bounds) {
  if (needs_plug_in(scenario)) return watched_run(scenario, {.trace = true}, bounds);
  return run(scenario, {.trace = true, .event_limit = bounds.events});
}

Findings search(Plan& plan, const SearchOptions& options, WorkerPool& pool) {
  Findings findings;
  const LockType type = plan.type();
  for (std::uint64_t rounds = 0;; ++rounds) {
    if (plan.has_tried_each_condition() && work_is_done(findings, rounds, type, options)) break;
    Round round(plan, options, findings);
    if (round.size() == 0) break;
    pool.for_each(round.size(), [&](std::size_t index) { round.run(index); });
    round.add_remaining();
    if (findings.was_stopped || findings.has_bug() || !findings.divergence.empty()) break;
  }
  return findings;
}

}  // namespace lockstep::assess
