#include "harness/assess/plan/narrowed_plan.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::assess {
namespace {

bool had_all_faults(const Outcome& outcome) {
  const std::vector<FaultSpan>& spans = outcome.record.faults;
  for (std::size_t i = 0; i < outcome.scenario.faults.size(); ++i) {
    if (std::ranges::count(spans, i, &FaultSpan::fault) == 0) return false;
  }
  return true;
}

}  // namespace

NarrowedPlan::NarrowedPlan(std::unique_ptr<Plan> whole, FaultSelection selection,
                           std::vector<SavedTrial> saved)
    : whole_(std::move(whole)),
      selection_(std::move(selection)),
      saved_(std::move(saved)),
      results_(saved_.size()) {}

std::vector<Trial> NarrowedPlan::next_round() {
  std::vector<Trial> trials = selected(whole_->next_round());
  // Only the probes show the type of the lock, which decides what a failure means.
  const bool knows_type = whole_->is_complete() || trials.empty();
  if (!knows_type || std::exchange(has_added_saved_, true)) return trials;
  for (std::size_t i = saved_.size(); i-- > 0;) trials.insert(trials.begin(), trial_of(i));
  return trials;
}

std::vector<Trial> NarrowedPlan::follow_up(const Trial& trial, const TrialRun& run,
                                           bool is_conclusive) const {
  if (!trial.saved) return selected(whole_->follow_up(trial, run, is_conclusive));
  SavedResult& result = results_.at(*trial.saved);
  result.was_checked |= is_conclusive;
  result.was_hit |= is_conclusive && had_all_faults(run.outcome);
  const std::optional<Symptom> symptom = classify(run.outcome, trial, type());
  if (symptom && symptom->kind != FindingKind::note) result.symptom = symptom;
  if (++result.runs == saved_.at(*trial.saved).seeds || result.symptom || !is_conclusive) return {};

  // A point that two runs did not reach is gone, and waiting for it takes long.
  if (result.runs >= 2 && !result.was_hit) return {};
  Trial next = trial;
  ++next.scenario.seed;
  return {next};
}

std::vector<Trial> NarrowedPlan::selected(std::vector<Trial> trials) const {
  const auto is_selected = [this](const Condition& one) { return selection_.has(one); };
  std::vector<Trial> kept;
  for (Trial& trial : trials) {
    const auto removed = std::erase_if(
        trial.attempts, [&](const Attempt& one) { return !is_selected(one.condition); });
    if (removed > 0 && trial.attempts.empty()) continue;
    trial.is_silent = !std::ranges::all_of(trial.conditions, is_selected);
    if (trial.is_probe || !trial.is_silent) kept.push_back(std::move(trial));
  }
  return kept;
}

Trial NarrowedPlan::trial_of(std::size_t saved) const {
  const SavedTrial& one = saved_[saved];
  return {
      .scenario = one.scenario,
      .conditions = one.conditions.empty() ? whole_->conditions_of(one.scenario) : one.conditions,
      .reports_risks = one.reports_risks,
      .saved = saved};
}

}  // namespace lockstep::assess
