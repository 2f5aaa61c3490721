#pragma once
// Shrinks a finding to the faults that it needs, which decide whether it is a bug or a risk.

#include <optional>
#include <vector>

#include "harness/assess/status/findings.hpp"
#include "harness/contained.hpp"
#include "harness/directed/remembered_runs.hpp"

namespace lockstep::assess {

/// Lockstep's general shrinker also changes faults, which could turn a bug into a failure that the
/// design allows. This one only removes things. A CancellationScope ends it with what it has.
class Reduction {
 public:
  /// The findings of one test need many of the same controls, so they share their runs of programs.
  Reduction(const FailedTrial& failed, const LockType& type, const Bounds& bounds,
            directed::Experiments& shared);

  void shrink();
  const Scenario& scenario() const { return scenario_; }
  /// It differs from the finding's if the failure needs other faults than those that it was named
  /// after, or none.
  const Symptom& symptom() const { return symptom_; }
  /// The run of scenario(), without a trace. It is null for a model that was not shrunk.
  const Outcome* outcome() const { return best_ ? &*best_ : nullptr; }
  /// Runs a scenario, unless that was done before.
  Outcome outcome_of(const Scenario& scenario);
  /// Runs real programs in the same way.
  directed::Experiments& runs() { return runs_; }

 private:
  Outcome run(const Trial& trial);
  /// Makes it the smallest case if it has the symptom.
  bool keep(const Trial& trial);
  bool keep(Scenario scenario);
  void isolate_attempt();
  void end_at_failure();
  void shrink_many_faults();
  void try_controls();
  bool shrink_load();
  std::vector<Scenario> smaller_scenarios() const;

  const FailedTrial& failed_;
  const LockType& type_;
  const Bounds& bounds_;
  Symptom symptom_;
  Scenario scenario_;
  std::optional<Outcome> best_;
  /// A run with attempts records more than its scenario alone would. If it were shared, a result
  /// could depend on the order of the threads.
  directed::RememberedRuns runs_;
};

}  // namespace lockstep::assess
