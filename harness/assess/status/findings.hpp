#pragma once
// Collects the results of trials: the failures grouped by cause, and what has been tested.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "findings/finding.hpp"
#include "harness/assess/status/classify.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/assess/status/lock_evidence.hpp"
#include "harness/assess/status/varied_runs.hpp"

namespace lockstep::assess {

/// What a model's failure needs, as control runs have shown.
struct Cause {
  Condition condition;
  bool suffices = false;  // The failure needs no other fault.
};

/// Cause::suffices, by Condition::summary and Symptom::id.
using KnownCauses = std::map<std::pair<std::string_view, std::string>, bool>;

/// What is kept of a trial's run.
struct TrialResult {
  std::optional<Symptom> symptom{};
  /// The run reached its end, the programs did their work, and it tested a safety property.
  bool is_conclusive = false;
  bool is_contended = false;    // several clients used one lock
  std::string obstacle{};       // why the run could not be judged; empty if it could
  std::string divergence{};     // Outcome::diverged
  std::string program_error{};  // one that the trial excuses
  std::uint64_t events = 0;
  std::vector<Condition> tested{};           // those whose trials could have failed
  std::vector<std::string> points{};         // one for each such attempt
  std::vector<std::string> waived_points{};  // and for each other one that a pass does not need
  std::vector<Condition> waived{};
  std::string unmet{};  // a required attempt that lacked its precondition twice
  TestEvidence evidence{};
  bool rejected_a_write = false;
  bool has_timely_loss_notice = false;
  bool reached_limit = true;          // of holders
  std::optional<Duration> blocked{};  // after the crash of a holder
  std::optional<Duration> blocked_by_sigterm{};
  /// Only for a symptom of real programs, whose runs are too slow to repeat after Ctrl-C.
  std::shared_ptr<const TrialRun> run{};
  std::string stall{};  // see harness/assess/status/stalls.hpp
  std::optional<Cause> cause{};
  std::uint64_t complexity = 0;  // of a model's trial with a bug; the simplest has zero
  SeenLocks locks{};
  RunBehavior behavior{};
};

/// The result has no `run`.
TrialResult result_of(const TrialRun& run, const Trial& trial, const LockType& type);

/// The best example of one symptom, before its investigation.
struct FailedTrial {
  Symptom symptom;
  Trial trial;                            // the first that showed the worst damage
  std::shared_ptr<const TrialRun> run{};  // of that trial; null for a model
  Finding finding{};  // Shrinking decides its identifier and its kind, so it has none yet.
};

struct Findings {
  std::vector<FailedTrial>
      list;  // one for each identifier and sort of fault, in order of discovery
  std::uint64_t runs = 0;
  std::uint64_t unchecked_runs = 0;   // of `runs`
  std::uint64_t finished_trials = 0;  // of all shards, in the rounds that this one has finished
  std::uint64_t events = 0;
  std::vector<Condition> planned;
  std::vector<Condition> tested;  // the conditions of conclusive runs
  /// Those of `tested` with a run whose result cannot be due to a pause that waits for a rival.
  std::vector<Condition> tested_for_certain;
  /// They were injected without their precondition, which a pass does not need.
  std::vector<Condition> waived;
  std::map<std::string, PointCoverage> points;
  std::map<std::string, Symptom> failures;  // the worst one, by Condition::summary
  /// The run of each entry of `failures`; null for a model.
  std::map<std::string, std::shared_ptr<const TrialRun>> failed_runs;
  KnownCauses causes;
  bool saw_contention = false;  // for any lock or data
  bool reached_limit = false;
  bool saw_timely_loss_notice = false;
  std::optional<Duration> blocked;  // the longest
  std::optional<Duration> blocked_by_sigterm;
  bool was_stopped = false;     // the search ended before its work was done
  bool has_all_rounds = false;  // that a pass needs
  /// Of real programs: trials without attempts that were not made, or had no result.
  std::uint64_t missing_runs = 0;
  std::uint64_t skipped_attempts = 0;  // by a limit, or because no rival could be arranged
  TestEvidence evidence;
  SeenLocks locks;                           // of real programs
  std::shared_ptr<const Outcome> first_run;  // of real programs, which has no fault
  VariedRuns varied_runs;
  // The first of each.
  std::string obstacle;
  std::string divergence;
  std::string excused_error;
  std::string unmet;
  std::string stall;
  /// Of real programs. It would fail every later trial, so the search ends.
  bool has_bug_without_fault = false;

  /// Call it for each trial, whether it is run or not.
  void plan(const Trial& trial);
  void add(const Trial& trial, const TrialResult& result);
  /// Shrinking may show that a run failed only by the pause that waits for a rival. Such runs
  /// neither blame the server's fault nor test it.
  void correct_blame(const FailedTrial& failed, const Symptom& shrunk);
  /// Call it for each bug of real programs. Only the faults of its shrunk run are to blame for it
  /// for certain, and it may be behind any risk.
  void blame_needed_faults(const FailedTrial& bug, const Outcome& shrunk, const LockType& type);
  bool has_bug() const;
  /// One server's abort or storm says nothing about the safety of its cluster.
  bool has_bug_beyond_one_server() const;
  bool has_tested(const Condition& condition) const;

 private:
  void add_tested(const Trial& trial, const TrialResult& result);
  void add_failure(const Trial& trial, const TrialResult& result);
  void add_finding(const Trial& trial, const TrialResult& result);
};

}  // namespace lockstep::assess
