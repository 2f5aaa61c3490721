#include "harness/directed/window_search.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "checker/work/damaged_objects.hpp"
#include "checker/work/footprint.hpp"
#include "checker/work/rows.hpp"
#include "checker/work/units.hpp"
#include "core/cancellation.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/row_stores.hpp"
#include "core/scenario.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "findings/diagnosis/failure.hpp"
#include "harness/directed/expected_data.hpp"
#include "harness/directed/remembered_runs.hpp"

namespace lockstep::directed {
namespace {

using PositionCheck = std::function<bool(std::size_t)>;

/// The greatest distance up to `most` that fails. Most windows are short, so it bisects only after
/// a few single steps.
std::size_t failing_distance(std::size_t most, const PositionCheck& fails) {
  constexpr std::size_t single_steps = 3;
  std::size_t failing = 0;
  for (std::size_t passing = most + 1; failing + 1 < passing;) {
    const std::size_t next = failing < single_steps ? failing + 1 : (failing + passing) / 2;
    (fails(next) ? failing : passing) = next;
  }
  return failing;
}

void widen(Experiment& experiment, std::size_t lowest, const PositionCheck& fails) {
  const std::size_t shown = experiment.shown;
  experiment.first = shown - failing_distance(shown - std::min(lowest, shown),
                                              [&](std::size_t by) { return fails(shown - by); });
  experiment.last = shown + failing_distance(experiment.visits.size() - 1 - shown,
                                             [&](std::size_t by) { return fails(shown + by); });
}

/// An SQL write waits for an uncommitted one, although the program takes no lock.
bool has_blocked_rival(const Outcome& outcome, const Order& order) {
  const UnitLog& log = unit_log_of(outcome);
  const UnitRun& rival = log.units.at(order.stopped + 1);
  return !rival.unit.is_job() && rival.to > log.resumed &&
         std::ranges::none_of(rival.events, [&](std::size_t index) {
           const Event& event = outcome.record.events->events[index];
           return has_rows(event.protocol) && event.action == Event::Action::write &&
                  event.sent < log.resumed && event.replied > log.resumed;
         });
}

/// Whether the statements before the window only store values that the rivals never use. Then none
/// of them opens it. The unit must have kept something in memory, such as a reading of the clock.
bool has_no_opening(const Experiment& experiment, const Outcome& failed, const Order& order) {
  const auto is_used_by = [&](const UnitRun& rival, const Event& event, const DataAccess& access) {
    return std::ranges::any_of(rival.events, [&](std::size_t index) {
      const Event& other = failed.record.events->events[index];
      return !other.is_understood || !other.is_observed ||
             std::ranges::any_of(other.accesses, [&](const DataAccess& one) {
               return may_meet({&event, &access}, {&other, &one});
             });
    });
  };
  const std::span rivals =
      std::span(unit_log_of(failed).units).subspan(order.stopped + 1, order.rivals);
  const EventLog& log = *experiment.control.record.events;
  return std::ranges::all_of(
      std::span(experiment.visits).first(experiment.first), [&](std::size_t visit) {
        const Event* const event =
            log.visits[visit].event ? &log.events[*log.visits[visit].event] : nullptr;
        if (event == nullptr || event->protocol != Protocol::redis || event->accesses.size() != 1)
          return false;
        const DataAccess& write = event->accesses.front();
        return write.kind == DataAccess::Kind::overwrite && !write.is_conditional &&
               std::ranges::none_of(
                   rivals, [&](const UnitRun& one) { return is_used_by(one, *event, write); });
      });
}

std::optional<Experiment> race_window(const Outcome& failed, const DamageCheck& check,
                                      Experiments& runs) {
  const Scenario& scenario = failed.scenario;
  const Order order = order_in(scenario);
  if (order.rivals == 0 || !unit_log_of(failed).stop || !passes_controls(scenario, check, runs))
    return std::nullopt;
  const Outcome control = runs.run_one(fault_free(with_order(scenario, without_stop(order))));
  return search_in_batch(
      runs, [&](Experiments& batch) { return window_of_race(failed, control, check, batch); },
      [](const auto&) { return true; });
}

/// The visits of the request or job that makes this one.
std::vector<std::size_t> visits_around(const Outcome& outcome, std::size_t visit) {
  for (const UnitRun& unit : unit_log_of(outcome).units) {
    if (std::ranges::count(unit.visits, visit) > 0) return unit.visits;
  }
  const EventLog& log = *outcome.record.events;
  const std::vector<Unit> units = units_of(outcome.record);
  const std::optional<std::size_t> own = log.visits[visit].event;
  const Unit* const unit = own ? unit_with(units, log.events[*own]) : nullptr;
  std::vector<std::size_t> visits;
  for (std::size_t i = 0; unit != nullptr && i < log.visits.size(); ++i) {
    const std::optional<std::size_t> event = log.visits[i].event;
    if (event && std::ranges::count(unit->events, *event, &Event::index) > 0) visits.push_back(i);
  }
  return visits;
}

std::optional<Experiment> fault_window(const Outcome& failed, const DamageCheck& check,
                                       Experiments& runs) {
  const Scenario& scenario = failed.scenario;
  const Fault& fault = scenario.faults.front();
  // Under a busy load, a fault may only shift the timing of some race.
  const bool is_busy = !is_directed(scenario) && !unit_log_of(failed).requests.empty();
  if (is_busy || !is_point(fault.when.step) || has_idle_pause(scenario) ||
      failed.record.faults.front().fault != 0)
    return std::nullopt;
  // Faults at different moments share a window only if they hit one call and its retry.
  const bool is_one_moment = scenario.faults.back().when == fault.when;
  const bool hit_one_node =
      failed.record.faults.front().targets == failed.record.faults.back().targets;
  const bool hits_call = fails_a_call(fault.kind);
  if (!is_one_moment && (!hits_call || !hit_one_node || scenario.faults.size() > 2))
    return std::nullopt;
  // A pause begins when the program has prepared its call, and may have started its timeout.
  const bool delays_call = scenario.faults.back().kind == FaultKindId::pause;
  Experiment experiment{
      hits_call || delays_call ? Experiment::Kind::failed_call : Experiment::Kind::fault,
      runs.run_one(fault_free(scenario))};
  if (check(experiment.control) != Status::holds) return std::nullopt;
  const EventLog& log = *experiment.control.record.events;
  std::size_t visit = 0;
  for (std::uint32_t count = 0; visit < log.visits.size(); ++visit) {
    if (log.visits[visit].point == fault.when.step && ++count == fault.when.occurrence) break;
  }
  if (visit >= std::min(log.visits.size(), failed.record.events->visits.size()))
    return std::nullopt;
  experiment.visits = visits_around(experiment.control, visit);
  std::erase_if(experiment.visits, [&](std::size_t one) {
    return log.visits[one].client != log.visits[visit].client;
  });
  experiment.shown = static_cast<std::size_t>(std::ranges::find(experiment.visits, visit) -
                                              experiment.visits.begin());
  if (experiment.shown == experiment.visits.size()) return std::nullopt;
  widen(experiment, 0, [&](std::size_t position) {
    // A fault that waits for a call would hit a later one than a call to another server.
    const std::optional<std::size_t> event = log.visits[experiment.visits[position]].event;
    const std::optional<std::size_t> hit = log.visits[visit].event;
    if (hits_call &&
        (!is_one_moment || !event || !hit || log.events[*event].server != log.events[*hit].server))
      return false;
    return check(runs.run_one(with_fault_at(
               scenario, trigger_at(log, experiment.visits[position])))) == Status::violated;
  });
  return experiment;
}

std::optional<Experiment> serial_failure(const Outcome& failed, const DamageCheck& check,
                                         Experiments& runs) {
  Order order = order_in(failed.scenario);
  if (order.units.empty() || !order.loops.empty() || has_own_concurrency(failed))
    return std::nullopt;
  order.units.pop_back();
  Experiment experiment{Experiment::Kind::serial, runs.run_one(with_order(failed.scenario, order))};
  return check(experiment.control) == Status::holds ? std::optional(experiment) : std::nullopt;
}

std::vector<DataDifference> differences_from(const Outcome& control, const Outcome& failed,
                                             Experiments& runs) {
  // Pairing the items takes quadratic time, and a report shows only a few of them.
  constexpr std::size_t most_items = 20'000;
  const UnitLog& expected = unit_log_of(control);
  const UnitLog& actual = unit_log_of(failed);
  if (!expected.data_error.empty() || !actual.data_error.empty() || actual.requests.empty() ||
      std::max(expected.data.size(), actual.data.size()) > most_items)
    return {};
  const Outcome again = runs.run_one(with_other_timing(control.scenario));
  if (!unit_log_of(again).data_error.empty()) return {};
  const DataFilter all;
  std::vector<DataDifference> found =
      ExpectedData(all.changes_in(expected.data), all.changes_in(unit_log_of(again).data),
                   {0, period_of(control), period_of(again)})
          .differences(all.changes_in(actual.data), period_of(failed))
          .value_or(std::vector<DataDifference>());
  const std::set<std::string> damaged = damaged_objects(failed);
  sort_stably_by(found, [&](const DataDifference& one) {
    const std::string name = without_ids(one.object);
    return !damaged.contains(name) && !damaged.contains(name + "-?");  // a stub's node
  });
  return found;
}

}  // namespace

DamageCheck same_invariant_as(const Outcome& failed) {
  const std::vector<InvariantResult>& results = failed.record.application.invariants;
  const auto number = static_cast<std::size_t>(
      std::ranges::find(results, Status::violated, &InvariantResult::status) - results.begin());
  return [number, lacks_items = results.at(number).lacks_items](const Outcome& other) {
    const std::vector<InvariantResult>& others = other.record.application.invariants;
    const bool is_unfinished = is_directed(other.scenario) && !unit_log_of(other).is_complete;
    if (number >= others.size() || is_unfinished) return Status::unknown;
    const InvariantResult& result = others[number];
    return result.status == Status::violated && result.lacks_items != lacks_items ? Status::unknown
                                                                                  : result.status;
  };
}

bool passes_controls(const Scenario& scenario, const DamageCheck& check, Experiments& runs) {
  const Order order = order_in(scenario);
  const auto passes = [&](const Scenario& control) {
    return check(runs.run_one(control)) == Status::holds;
  };
  // The delay may do the damage by itself, for example through a timeout.
  if (!passes(with_equal_delay(runs.run_one(scenario)))) return false;
  if (!scenario.faults.empty()) return passes(fault_free(scenario));
  return passes(with_order(scenario, without_stop(order))) &&
         passes(with_order(scenario, with_rivals_first(order)));
}

std::optional<Experiment> window_of_race(const Outcome& failed, const Outcome& control,
                                         const DamageCheck& check, Experiments& runs) {
  const Scenario& scenario = failed.scenario;
  Order order = order_in(scenario);
  Experiment experiment{Experiment::Kind::race, control};
  if (!unit_log_of(experiment.control).is_complete) return std::nullopt;
  experiment.visits = unit_log_of(experiment.control).units[order.stopped].visits;
  const std::vector<UnitStatement> statements =
      statements_of(*experiment.control.record.events, experiment.visits);
  const bool is_one_plain_stop =
      !std::exchange(order.stop.is_inside, false) && order.rival_stop.name.empty();
  experiment.shown =
      static_cast<std::size_t>(std::ranges::find(statements, order.stop) - statements.begin());
  if (experiment.shown == statements.size()) return std::nullopt;
  experiment.was_rival_blocked = has_blocked_rival(failed, order);
  // On another replica, a rival before the first statement is a serial order.
  const bool shares_memory = !order.units[order.stopped].is_job() &&
                             order.units[order.stopped].node == order.units[order.stopped + 1].node;
  const UnitLog& log = unit_log_of(failed);
  const std::vector<std::size_t>& rival = log.units[order.stopped + 1].events;
  // If the rival had to wait, for example for a shared connection, the stop did not set the order.
  const bool had_to_wait =
      shares_memory &&
      (rival.empty() || failed.record.events->events[rival.front()].sent >= log.resumed);
  if (had_to_wait || !is_one_plain_stop) {
    experiment.last = statements.size() - 1;
    experiment.kind = Experiment::Kind::overlap;
    return experiment;
  }
  widen(experiment, shares_memory ? 0 : 1, [&](std::size_t position) {
    order.stop = statements[position];
    const Outcome other = runs.run_one(with_order(scenario, order));
    if (check(other) != Status::violated) return false;
    experiment.was_rival_blocked |= has_blocked_rival(other, order);
    return true;
  });
  if (!shares_memory && experiment.first > 0 && has_no_opening(experiment, failed, order))
    return std::nullopt;
  return experiment;
}

std::optional<Experiment> find_window(const Outcome& failed, const DamageCheck& check,
                                      Experiments& runs) {
  const auto search = order_in(failed.scenario).has_stop() ? race_window
                      : failed.record.faults.empty()       ? serial_failure
                                                           : fault_window;
  std::optional<Experiment> experiment = search(failed, check, runs);
  if (CancellationScope::is_cancelled()) experiment.reset();
  return experiment;
}

void test_cause(Outcome& outcome, Experiments& runs) {
  const std::optional<Failure> failure = failure_to_explain(outcome);
  if (!failure || failure->property != "invariants" || !outcome.record.events ||
      !outcome.record.cluster.groups.empty())
    return;
  std::optional<Experiment> experiment = find_window(outcome, same_invariant_as(outcome), runs);
  if (!experiment) return;
  if (experiment->kind != Experiment::Kind::serial)
    experiment->differences = differences_from(experiment->control, outcome, runs);
  outcome.experiment = std::make_shared<const Experiment>(std::move(*experiment));
}

}  // namespace lockstep::directed
