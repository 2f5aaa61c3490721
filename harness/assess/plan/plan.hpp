#pragma once
// The order in which `lockstep test` tries things: no faults, then single faults, then pairs.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/status/lock_evidence.hpp"
#include "harness/assess/trial.hpp"
#include "harness/draw.hpp"

namespace lockstep::assess {

// A model's work for one second of the budget. Two cores need about half of that second for it.
constexpr std::uint64_t model_runs_per_second = 150;
constexpr std::uint64_t model_events_per_second = 300'000;

constexpr const char* unreached_code = "code that these runs did not reach";

class StormSource;

struct SearchNovelty {
  std::uint64_t runs = 0;
  std::uint64_t last_new_run = 0;  // the last one that showed new behavior, counted from 1
};

/// A plan is deterministic: its trials depend only on the options and on the outcomes of its runs.
class Plan {
 public:
  virtual ~Plan() = default;

  /// Returns the next trials, the most productive first. Returns none if nothing can be tried.
  virtual std::vector<Trial> next_round() = 0;
  /// Must be called for each probe of a round, in order, before the next round.
  virtual void learn(const Trial& probe, const Outcome& outcome) = 0;
  /// The trials that a run makes necessary. They depend on no other trial of its round, so a round
  /// can be split among threads and machines. Several threads may call this at once.
  virtual std::vector<Trial> follow_up(const Trial&, const TrialRun&,
                                       bool /*is_conclusive*/) const {
    return {};
  }

  /// The faults of a reported hold, for each of these locks. Each must have a sighting.
  virtual std::vector<Trial> trials_for_locks(const std::map<std::string, LockEvidence>&) const {
    return {};
  }

  /// The conditions of a model's run that this plan did not make. A program needs none, because
  /// classify() reads them from its faults.
  virtual std::vector<Condition> conditions_of(const Outcome& run) const {
    return conditions_in(run, type());
  }

  /// Whether the rounds so far have every trial that a pass needs. Later rounds use other seeds.
  virtual bool is_complete() const = 0;
  /// Whether a complete plan still has its fixed share of the adversary to come.
  virtual bool has_search_left(bool /*is_quick*/) const { return false; }
  virtual SearchNovelty storms() const { return {}; }
  /// Null until the plan is complete, and if it has no storms.
  virtual const StormSource* storm_source() const { return nullptr; }

  /// Whether a model's rounds so far use up this budget. The selection of faults has no part in it,
  /// so a narrower test makes no run that the whole test lacks.
  virtual bool has_used(Duration budget) const = 0;
  /// A model's runs with this fault and the tested lease, in which its margin can be measured.
  virtual std::vector<Scenario> margin_runs(FaultId) const { return {}; }
  /// The first usable run of programs without faults; null if there is none.
  virtual const Outcome* fault_free_run() const { return nullptr; }

  virtual LockType type() const = 0;
  /// What this plan never tries, as noun phrases.
  virtual std::vector<std::string> left_out() const = 0;
  /// Whether `left_out` says that the settings allow no trial of this fault.
  virtual bool rules_out(const Condition&) const { return false; }
  /// Identifies what the plan has observed; empty if it depends on no observation.
  virtual std::string digest() const { return {}; }
  /// The locks that were inferred from an application's statements.
  virtual std::vector<std::string> inferred() const { return {}; }
};

// A plan combines only selected faults in one run. NarrowedPlan removes its other trials.

/// For a built-in lock or a plugin with a lease setting. Runs are cheap, so there are thousands,
/// with faults that wait for the steps of the protocol.
std::unique_ptr<Plan> plan_for_model(const DrawOptions& options,
                                     const FaultSelection& selection = {});

/// For workers, applications and clusters, and for a plugin without a lease setting. It watches
/// runs without faults, and then tries each fault at each point that they showed.
std::unique_ptr<Plan> plan_for_programs(const DrawOptions& options,
                                        const FaultSelection& selection = {});

}  // namespace lockstep::assess
