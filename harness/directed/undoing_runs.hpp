#pragma once
// Runs many experiments in one simulation, and undoes the data between them.
// docs/decisions/0038-undo-the-data.md explains the method.

#include <memory>
#include <optional>
#include <vector>

#include "harness/directed/experiments.hpp"
#include "harness/live_run.hpp"

namespace lockstep::directed {

/// It starts another simulation when a change cannot be undone, and passes a scenario with faults
/// on to `fresh`. A simulation ignores the seeds of later scenarios, whose random numbers differ
/// anyway.
class UndoingRuns final : public Experiments {
 public:
  UndoingRuns(Experiments& fresh, std::uint64_t event_limit)
      : fresh_(fresh), event_limit_(event_limit) {}

  Outcome run_one(const Scenario& scenario) override;
  void warm_up_with(const Scenario& scenario) override { warm_ups_.push_back(scenario); }
  /// It is also false unless audits have shown that each undo has restored the whole store.
  bool is_unaffected_by_memory() override;

 private:
  std::optional<Outcome> follow(const Scenario& scenario);
  void audit();

  Experiments& fresh_;
  const std::uint64_t event_limit_;
  std::vector<Scenario> warm_ups_;
  std::unique_ptr<LiveRun> live_;
  Scenario setup_;                 // of `live_`
  std::optional<Outcome> first_;   // of `live_`
  bool has_later_orders_ = false;  // than `first_`
  bool needs_audit_ = false;       // `live_` has given a result since its last audit.
  bool relies_on_undo_ = false;    // One of those results came after an undo.
  bool is_idle_ = false;           // The last order of `live_` has ended.
  /// An audit has failed, or a job has reached its stop only after a new start.
  bool is_affected_ = false;
  bool is_refused_ = false;  // The application cannot have a live run.
};

}  // namespace lockstep::directed
