#pragma once
// Adds saved runs to the front of a plan, and leaves out the faults that were not selected.

#include <memory>
#include <optional>
#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/classify.hpp"

namespace lockstep::assess {

/// An edit changes the timing, so a race that is still there may need another seed.
constexpr std::uint64_t seeds_per_saved_finding = 8;

/// If nothing was edited, the bug is still there, so it gets more runs.
constexpr std::uint64_t nearby_runs_of_unchanged_finding = 64;
constexpr std::uint64_t seeds_of_unchanged_finding = 32;

struct SavedTrial {
  Scenario scenario;
  /// Those of the trial that found it. If there are none, they are derived from its faults.
  std::vector<Condition> conditions{};
  bool reports_risks = true;
  std::uint64_t seeds = 1;        // It is repeated with this many until it fails.
  std::uint64_t nearby_runs = 0;  // These come first. They have its seed, but another timing.
};

struct SavedResult {
  std::uint64_t runs = 0;
  std::optional<Symptom> symptom{};
  bool was_checked = false;  // A run had a result.
  bool was_hit = false;      // Such a run had all of its faults.
  bool was_moved = false;    // to other statements
  std::vector<Scenario> untried{};
  std::uint64_t nearby_runs = 0;  // among `runs`
};

class NarrowedPlan final : public Plan {
 public:
  NarrowedPlan(std::unique_ptr<Plan> whole, FaultSelection selection,
               std::vector<SavedTrial> saved);

  std::vector<Trial> next_round() override;
  std::vector<Trial> follow_up(const Trial& trial, const TrialRun& run,
                               bool is_conclusive) const override;
  void learn(const Trial& probe, const Outcome& outcome) override { whole_->learn(probe, outcome); }
  std::vector<Trial> trials_for_locks(
      const std::map<std::string, LockEvidence>& locks) const override {
    return selected(whole_->trials_for_locks(locks));
  }
  bool has_search_left(bool is_quick) const override { return whole_->has_search_left(is_quick); }
  SearchNovelty storms() const override { return whole_->storms(); }
  bool is_complete() const override { return whole_->is_complete(); }
  bool has_used(Duration budget) const override { return whole_->has_used(budget); }
  std::vector<Scenario> margin_runs(FaultId fault) const override {
    return whole_->margin_runs(fault);
  }
  const Outcome* fault_free_run() const override { return whole_->fault_free_run(); }
  LockType type() const override { return whole_->type(); }
  std::vector<std::string> left_out() const override { return whole_->left_out(); }
  bool rules_out(const Condition& fault) const override { return whole_->rules_out(fault); }
  std::string digest() const override { return whole_->digest(); }
  std::vector<std::string> inferred() const override { return whole_->inferred(); }

  /// One for each saved trial.
  const std::vector<SavedResult>& results() const { return results_; }

 private:
  std::vector<Trial> selected(std::vector<Trial> trials) const;
  Trial trial_of(std::size_t saved) const;

  std::unique_ptr<Plan> whole_;
  FaultSelection selection_;
  std::vector<SavedTrial> saved_;
  /// Only the thread that runs a saved trial writes its result.
  mutable std::vector<SavedResult> results_;
  bool has_added_saved_ = false;
};

}  // namespace lockstep::assess
