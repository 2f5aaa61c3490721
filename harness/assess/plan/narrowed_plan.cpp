#include "harness/assess/plan/narrowed_plan.hpp"

#include <algorithm>
#include <utility>

#include "checker/work/footprint.hpp"
#include "core/point.hpp"
#include "harness/contained.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::assess {
namespace {

bool had_all_faults(const Outcome& outcome) {
  const std::vector<FaultSpan>& spans = outcome.record.faults;
  for (std::size_t i = 0; i < outcome.scenario.faults.size(); ++i) {
    if (std::ranges::count(spans, i, &FaultSpan::fault) == 0) return false;
  }
  return !order_in(outcome.scenario).has_stop() || directed::unit_log_of(outcome).stop.has_value();
}

/// An edit may have moved the window, so a directed run is repeated at each of today's statements.
/// A busy run costs more, and its fault moves only to the statement of the same name.
std::vector<Scenario> at_todays_statements(const Outcome& outcome) {
  constexpr std::size_t most_statements = 32;
  const Scenario& scenario = outcome.scenario;
  std::vector<Scenario> moved;
  if (!outcome.record.events) return moved;
  const EventLog& log = *outcome.record.events;
  const std::vector<UnitRun>& units = directed::unit_log_of(outcome).units;
  if (Order order = order_in(scenario); order.has_stop() && !units.empty()) {
    for (const UnitStatement& stop : statements_of(log, units[order.stopped].visits)) {
      order.stop = stop;
      moved.push_back(with_order(scenario, order));
    }
  } else if (!scenario.faults.empty() && is_point(scenario.faults.front().when.step)) {
    const std::string saved = statement_at(scenario.faults.front().when.step);
    std::set<std::string> seen;
    for (std::size_t i = 0; i < log.visits.size(); ++i) {
      const PointVisit& visit = log.visits[i];
      const bool fits = units.empty()
                            ? statement_at(visit.point) == saved && !had_all_faults(outcome)
                            : visit.at >= units.front().from &&
                                  saved.starts_with(group_of_node(visit.client) + " ");
      if (fits && seen.insert(visit.point).second)
        moved.push_back(directed::with_fault_at(scenario, directed::trigger_at(log, i)));
    }
  }
  std::erase(moved, scenario);
  moved.resize(std::min(moved.size(), most_statements));
  return moved;
}

/// The programs get the same random bytes, start times and faults. The delays of their messages are
/// 2%, 4% and so on shorter or longer, which moves each later event a little. A second series also
/// changes the delays of their threads, which can give those another order.
Scenario with_nearby_timing(Scenario scenario, std::uint64_t number) {
  constexpr std::uint64_t series = nearby_runs_of_unchanged_finding / 2;
  const bool changes_threads = number > series;
  if (changes_threads) number -= series;
  const auto step = static_cast<std::int64_t>(number + number % 2);
  const std::int64_t percent = 100 + (number % 2 == 0 ? step : -step);
  if (changes_threads)
    scenario.step_max = std::max<Duration>(scenario.step_max * percent / 100, 1us);
  scenario.network.latency_max =
      std::max(scenario.network.latency_max * percent / 100, scenario.network.latency_min);
  return scenario;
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
  const SavedTrial& saved = saved_.at(*trial.saved);
  const std::uint64_t seeds = saved.seeds;
  if (++result.runs == 1 && seeds > 1) {
    result.untried = at_todays_statements(run.outcome);
    result.was_moved = !result.untried.empty() || is_directed(trial.scenario);
  }
  if (result.symptom) return {};
  Trial next = trial;
  if (!result.untried.empty()) {
    next.scenario = result.untried.front();
    result.untried.erase(result.untried.begin());
    return {next};
  }
  // A point that two runs did not reach is gone, and waiting for it takes long.
  const bool is_gone = result.runs >= 2 && !result.was_hit;
  if (result.nearby_runs < (is_gone ? saved.nearby_runs / 4 : saved.nearby_runs) && is_conclusive) {
    next.scenario = with_nearby_timing(saved.scenario, ++result.nearby_runs);
    return {next};
  }
  const bool has_tried_all = result.runs - result.nearby_runs >= seeds;
  if (has_tried_all || !is_conclusive || is_gone || is_directed(trial.scenario)) return {};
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
    trial.is_silent |=
        !std::all_of(trial.conditions.begin(),
                     trial.conditions.end() - (trial.needs_long_work ? 1 : 0), is_selected);
    trial.is_silent |= !std::ranges::all_of(trial.fault_conditions, is_selected);
    if (is_selected(conditions::lost_packets))
      trial.message_faults.push_back(FaultKindId::lose_message);
    if (is_selected(conditions::duplicates))
      trial.message_faults.push_back(FaultKindId::duplicate_message);
    if (trial.is_probe || !trial.is_silent) kept.push_back(std::move(trial));
  }
  return kept;
}

Trial NarrowedPlan::trial_of(std::size_t saved) const {
  const SavedTrial& one = saved_[saved];
  std::vector<Condition> all = one.conditions;
  if (all.empty() && whole_->type().is_program) all = {conditions::contention};
  if (all.empty()) all = whole_->conditions_of(watched_run(one.scenario));
  return {.scenario = one.scenario,
          .conditions = std::move(all),
          .reports_risks = one.reports_risks,
          .saved = saved};
}

}  // namespace lockstep::assess
