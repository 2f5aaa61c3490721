#include "harness/assess/experiments/blame.hpp"

#include <algorithm>
#include <span>

#include "backends/backend.hpp"
#include "core/sorting.hpp"
#include "harness/assess/experiments/director.hpp"

namespace lockstep::assess {
namespace {

/// A fault may only have shifted the timing, so a control that passes is repeated with other seeds.
constexpr std::uint64_t seeds_per_control = 3;

class CauseSearch {
 public:
  CauseSearch(const Trial& trial, const Symptom& symptom, const KnownCauses& known,
              const LockType& type, const Bounds& bounds)
      : trial_(trial), symptom_(symptom), known_(known), type_(type), bounds_(bounds) {
    owners_.resize(trial.scenario.faults.size(), trial.conditions.front());
    for (const Condition& one : owners_) {
      if (std::ranges::count(suspects_, one.summary, &Condition::summary) == 0)
        suspects_.push_back(one);
    }
    sort_stably_by(suspects_, [&](const Condition& one) {
      return std::pair(name_of(one.id) != symptom.id, !one.covers(trial.conditions.front()));
    });
  }

  /// Removes the suspects one by one, and returns the first without which the failure is gone.
  Cause find() const {
    const bool is_due_to_work =
        symptom_.id == name_of(FaultId::long_work) && has_long_work() && !trial_.needs_long_work;
    for (std::span rest(suspects_); !rest.empty() && !is_due_to_work; rest = rest.subspan(1)) {
      if (is_needed(rest.front(), rest.subspan(1))) return {rest.front(), rest.size() == 1};
    }
    if (has_long_work() && needs_long_work()) return {conditions::long_work, true};
    const Condition& main = trial_.conditions.front();
    if (main.id == FaultId::contention) return {main, suspects_.empty()};
    // The settings that came with the fault may be needed, so this says nothing about other trials.
    return {conditions::contention, false};
  }

 private:
  bool is_bug() const { return symptom_.kind == FindingKind::bug; }

  bool has_long_work() const {
    return std::ranges::count(trial_.conditions, FaultId::long_work, &Condition::id) > 0;
  }

  bool is_known(const Condition& one) const { return known_.contains({one.summary, symptom_.id}); }

  bool suffices(const Condition& one) const {
    return is_known(one) && known_.at({one.summary, symptom_.id});
  }

  /// Among thousands of runs, a few controls would pass by luck. So a fault is not needed if what
  /// remains is known to cause the same failure.
  bool is_needed(const Condition& suspect, std::span<const Condition> others) const {
    const auto is_enough = [this](const Condition& one) { return suffices(one); };
    if (suffices(conditions::contention) || std::ranges::any_of(others, is_enough)) return false;
    if (!is_known(suspect)) return !fails(with_only(others), seeds_per_control);
    // The row is decided, but each run of a risk may become its example.
    return is_bug() || (others.empty() && !has_long_work()) || !fails(with_only(others), 1);
  }

  bool needs_long_work() const {
    if (!is_bug()) return true;
    if (suffices(conditions::contention)) return false;
    if (is_known(conditions::long_work)) return true;
    Scenario control = with_only({});
    Settings& work = control.workload_settings;
    work.put("work_min", Duration(1ms));
    work.put("work_max", std::max<Duration>(usual_work_in(control), 1ms));
    return !fails(std::move(control), seeds_per_control);
  }

  Duration usual_work_in(const Scenario& scenario) const {
    const std::string_view lease = find_backend(scenario.lock)->lease;
    const Settings& lock = scenario.lock_settings;
    return (lock.contains(lease) ? lock.duration(lease) : type_.lease) * 3 / 10;
  }

  Scenario with_only(std::span<const Condition> kept) const {
    Scenario control = trial_.scenario;
    control.faults.clear();
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      if (std::ranges::count(kept, owners_[i].summary, &Condition::summary) > 0)
        control.faults.push_back(trial_.scenario.faults[i]);
    }
    return control;
  }

  bool fails(Scenario scenario, std::uint64_t seeds) const {
    for (Trial control{.scenario = std::move(scenario)}; seeds-- > 0; ++control.scenario.seed) {
      const auto symptom = classify(run_trial(control, bounds_).outcome, trial_, type_);
      if (symptom && symptom->kind <= symptom_.kind) return true;
    }
    return false;
  }

  const Trial& trial_;
  const Symptom& symptom_;
  const KnownCauses& known_;
  const LockType& type_;
  const Bounds& bounds_;
  std::vector<Condition> owners_ = trial_.fault_conditions;  // one for each fault
  std::vector<Condition> suspects_;                          // the most likely first
};

}  // namespace

void assign_blame(TrialResult& result, const Trial& trial, const KnownCauses& known,
                  const LockType& type, const Bounds& bounds) {
  if (type.is_program || trial.saved || trial.is_silent || !result.symptom) return;
  Symptom& symptom = *result.symptom;
  const Cause cause = CauseSearch(trial, symptom, known, type, bounds).find();
  if (symptom.kind == FindingKind::bug) {
    // The bug would have hidden any failure of the fault's own.
    if (!cause.condition.covers(trial.conditions.front())) result.tested.clear();
  } else if (cause.condition.id == FaultId::contention) {
    return;  // No risk is named after contention.
  } else if (symptom.id != name_of(FaultId::long_work)) {
    symptom.id = name_of(cause.condition.id);
  }
  result.cause = cause;
}

}  // namespace lockstep::assess
