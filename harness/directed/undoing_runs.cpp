#include "harness/directed/undoing_runs.hpp"

#include <utility>

#include "core/cancellation.hpp"
#include "core/scenario.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

/// All that a simulation cannot change between two orders.
Scenario setup_of(const Scenario& scenario) {
  Scenario setup = with_order(scenario, {.loops = order_in(scenario).loops});
  setup.seed = 0;
  return setup;
}

/// An undo leaves a worker where it was in its loop. If it was idle, its next job is the rest of
/// that round, such as a heartbeat, which lacks the stop.
bool has_job_missed_stop(const Outcome& outcome) {
  const Order order = order_in(outcome.scenario);
  return order.has_stop() && order.units[order.stopped].is_job() && !unit_log_of(outcome).stop;
}

/// Later jobs catch up with the work, so the final data does not show a job that did other work.
std::vector<std::set<std::string>> changes_of_jobs(const Outcome& outcome) {
  std::vector<std::set<std::string>> changes;
  for (const UnitRun& run : unit_log_of(outcome).units) {
    if (run.unit.is_job() && !run.unit.node.empty()) changes.push_back(run.changed);
  }
  return changes;
}

}  // namespace

std::optional<Outcome> UndoingRuns::follow(const Scenario& scenario) {
  std::optional<Outcome> outcome = live_->follow(scenario);
  is_idle_ = outcome.has_value();
  return outcome;
}

/// A run that cannot be audited, such as one with a request that never ends, proves no undo.
void UndoingRuns::audit() {
  const bool relies_on_undo = std::exchange(relies_on_undo_, false);
  if (!std::exchange(needs_audit_, false) || is_affected_) return;
  Scenario request = setup_;
  request.programs.audits_stores = true;
  const std::optional<Outcome> result = is_idle_ ? follow(request) : std::nullopt;
  const bool is_audited = result && unit_log_of(*result).data_error.empty();
  is_affected_ = is_audited ? !unit_log_of(*result).unwatched.empty() : relies_on_undo;
}

Outcome UndoingRuns::run_one(const Scenario& scenario) {
  if (is_refused_ || !is_directed(scenario) || !scenario.faults.empty() ||
      CancellationScope::is_cancelled())
    return fresh_.run_one(scenario);
  Scenario setup = setup_of(scenario);
  bool has_missed_stop = false;
  if (live_ && live_->can_go_on() && setup == setup_) {
    has_later_orders_ = true;
    std::optional<Outcome> outcome = follow(scenario);
    has_missed_stop = outcome && has_job_missed_stop(*outcome);
    if (outcome && unit_log_of(*outcome).data_error.empty() && !has_missed_stop) {
      needs_audit_ = relies_on_undo_ = true;
      return std::move(*outcome);
    }
  }
  audit();
  live_.reset();  // Its programs end before the next ones start.
  const bool warms_up = !warm_ups_.empty() && setup_of(warm_ups_.front()) == setup;
  live_ = std::make_unique<LiveRun>(warms_up ? warm_ups_.front() : scenario, event_limit_);
  for (const Scenario& warm_up : warm_ups_) {
    if (warms_up && live_->can_go_on()) (void)live_->follow(warm_up);
  }
  setup_ = std::move(setup);
  has_later_orders_ = false;
  first_ = live_->can_go_on() ? follow(scenario) : std::nullopt;
  needs_audit_ = first_.has_value();
  relies_on_undo_ = needs_audit_ && warms_up;
  is_affected_ |= has_missed_stop && first_ && !has_job_missed_stop(*first_);
  if (first_) return *first_;
  live_.reset();
  is_refused_ = true;
  return fresh_.run_one(scenario);
}

bool UndoingRuns::is_unaffected_by_memory() {
  if (!is_affected_ && first_ && has_later_orders_) {
    const Outcome first = *first_;
    const Outcome again = run_one(first.scenario);
    if (!took_same_course(first, again) || changes_of_jobs(first) != changes_of_jobs(again))
      return false;
  }
  audit();
  return !is_affected_;
}

}  // namespace lockstep::directed
