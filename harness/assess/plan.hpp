#pragma once
// The order in which `lockstep test` tries things: no faults, then single faults, then pairs.

#include <memory>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "harness/assess/trial.hpp"
#include "harness/draw.hpp"

namespace lockstep::assess {

constexpr Condition contention{"contention", "contention"};
constexpr Condition simultaneous_starts{"contention", "simultaneous starts", Allowance::nothing,
                                        Variation::simultaneous_starts};
constexpr Condition client_crash{"client-crash", "client crashes"};

/// A plan is deterministic: its rounds depend only on the options and on the probes' outcomes.
class Plan {
 public:
  virtual ~Plan() = default;

  /// Returns the next trials, simplest first. Returns none if there is nothing more to try.
  virtual std::vector<Trial> next_round() = 0;
  /// Must be called for each probe of a round, in order, before the next round.
  virtual void learn(const Trial& probe, const Outcome& outcome) = 0;

  /// False while the search must go on, however many rounds and runs it has made.
  virtual bool has_tried_each_condition() const { return true; }

  virtual LockType type() const = 0;
  /// The conditions that must all have been tried before the result can be a pass.
  virtual std::vector<Condition> conditions() const = 0;
  /// What this plan never tries, as noun phrases.
  virtual std::vector<std::string> left_out() const = 0;
  /// The locks that were inferred from an application's statements.
  virtual std::vector<std::string> inferred() const { return {}; }
};

/// For a built-in lock or a plugin with a lease setting. Runs are cheap, so there are thousands,
/// with faults that wait for the steps of the protocol.
std::unique_ptr<Plan> plan_for_model(const DrawOptions& options);

/// For a real program, or a plugin without a lease setting. It watches a run without faults, and
/// then injects faults at the instants of that run's commands.
std::unique_ptr<Plan> plan_for_program(const DrawOptions& options);

/// For a deployment. It works like the plan for a program, but learns from the statements.
std::unique_ptr<Plan> plan_for_application(const DrawOptions& options);

/// For a deployment with a cluster of real servers. Its runs are slow, so it aims at the leader
/// first, and then tries the other faults in several episodes of one run.
std::unique_ptr<Plan> plan_for_cluster(const DrawOptions& options);

}  // namespace lockstep::assess
