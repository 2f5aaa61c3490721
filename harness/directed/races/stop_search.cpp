#include "harness/directed/races/stop_search.hpp"

#include <algorithm>
#include <span>

#include "core/cancellation.hpp"
#include "core/point.hpp"
#include "harness/directed/races/serial_orders.hpp"

namespace lockstep::directed {
namespace {

/// Senders and common servers, such as gunicorn, give up on a request after 30 s.
constexpr Duration longest_wait_for_lock = 25s;

bool is_acquire(const LockOperation& lock) {
  return lock.kind == LockOperation::Kind::acquire;
}

bool rival_waits_for_lock(const Outcome& outcome, const Order& order) {
  const UnitLog& log = unit_log_of(outcome);
  const UnitRun& rival = log.units[order.stopped + 1];
  return log.stop && rival.to > log.resumed &&
         std::ranges::any_of(rival.events, [&](std::size_t index) {
           const Event& event = outcome.record.events->events[index];
           return event.sent < log.resumed && std::ranges::any_of(event.locks, is_acquire) &&
                  (event.replied > log.resumed || is_failed_write(event));
         });
}

/// How long the unit can stay at its stop, and safely keep its locks. A key or a row without a
/// visible lease may have one that only the program knows.
Duration time_with_locks(const Outcome& outcome, const Order& order) {
  const EventLog& log = *outcome.record.events;
  const WorldTime stop = log.visits[*log.units->stop].at;
  Duration longest = longest_wait_for_lock;
  for (const std::size_t index : log.units->units[order.stopped].events) {
    const Event& event = log.events[index];
    for (const LockOperation& lock : event.locks) {
      const bool can_expire =
          lock.scope == LockOperation::Scope::key || lock.scope == LockOperation::Scope::row;
      if (event.sent < stop && is_acquire(lock) && lock.succeeded && can_expire)
        longest = std::min(longest, (event.sent + lock.lease - stop) * 4 / 5);
    }
  }
  return std::chrono::floor<std::chrono::milliseconds>(longest);
}

}  // namespace

StopSearch::StopSearch(const Race& race, Experiments& runs, std::set<std::string>& single_threaded)
    : race_(race), order_(order_in(race.scenario)), runs_(runs), single_threaded_(single_threaded) {
  for (const Order& order : serial_orders_of(order_))
    serial_runs_.push_back(runs.run_one(with_order(race.scenario, order)));
}

bool StopSearch::is_stopped_in(const Order& serial) const {
  const std::size_t first = order_.compared_from;
  // A job that follows its request has nothing to do before it.
  const bool has_job_first = serial.units.size() > first + 2 && serial.units[first + 1].is_job();
  return !race_.stops_only_first || (serial.units[first] == order_.units[first] && !has_job_first);
}

std::vector<Footprint> StopSearch::rivals_in(const Outcome& outcome,
                                             const OrderedUnit& stopped) const {
  std::vector<Footprint> rivals;
  bool has_skipped = false;
  for (std::size_t i = order_.compared_from; has_data(outcome) && i < order_.units.size(); ++i) {
    if (unit_log_of(outcome).units[i].unit == stopped && !std::exchange(has_skipped, true))
      continue;
    rivals.push_back(footprint_of(outcome, i));
  }
  return rivals;
}

void StopSearch::run_stops(const Outcome& serial, std::vector<Outcome>& outcomes) {
  Order order = order_in(serial.scenario);
  order.stopped = order.compared_from;
  order.rivals = order.units.size() - order.stopped - 1;
  const OrderedUnit stopped = order.units[order.stopped];
  const Footprint unit = footprint_of(serial, order.stopped);
  std::vector<Footprint> rivals;
  for (const Outcome& one : serial_runs_)
    std::ranges::move(rivals_in(one, stopped), std::back_inserter(rivals));
  const std::set<std::string> unique = tables_with_refused_inserts(rivals);
  for (Footprint& rival : rivals) let_inserts_conflict(unique, rival);
  // Of two equal jobs, the second may find no work in a serial order.
  if (race_.is_of_one_kind && stopped.is_job()) rivals.push_back(unit);
  Role role{order};
  std::vector<UnitStatement> tried;
  for (std::size_t known = 0; std::exchange(known, rivals.size()) < rivals.size();) {
    for (const UnitStatement& stop : stops_of(unit, rivals)) {
      if (std::ranges::count(tried, stop) > 0 || CancellationScope::is_cancelled()) continue;
      order.stop = tried.emplace_back(stop);
      const Outcome& outcome =
          outcomes.emplace_back(runs_.run_one(with_order(serial.scenario, order)));
      if (!has_data(outcome)) continue;
      std::ranges::move(rivals_in(outcome, stopped), std::back_inserter(rivals));
      const UnitLog& log = unit_log_of(outcome);
      has_missed_stop_ |= !log.stop && !stop.is_inside && order.has_stop();
      const UnitRun& rival = log.units[order.stopped + 1];
      if (!stop.is_inside && !rival.was_refused && rival.to <= log.resumed)
        role.passed.push_back(stop);
      if (order.rivals == 1 && rival_waits_for_lock(outcome, order) &&
          time_with_locks(outcome, order) > order.longest_stop)
        role.with_long_stops.emplace_back(order).longest_stop = time_with_locks(outcome, order);
    }
  }
  roles_.push_back(std::move(role));
  run_on_one_replica(order, unit, rivals, outcomes);
}

/// The steps have their own races. A series adds only that a step relies on what earlier ones read.
void StopSearch::run_between_steps(const Outcome& serial, std::vector<Outcome>& outcomes) {
  Order order = order_in(serial.scenario);
  order.stopped = order.compared_from;
  order.rivals = 1;
  const Footprint unit = footprint_of(serial, order.stopped);
  const std::vector<Footprint> rivals{footprint_of(serial, order.stopped + 1)};
  for (const std::size_t start : starts_of_later_requests(serial, order.stopped)) {
    Footprint earlier = unit;
    earlier.statements.resize(start);
    if (conflicts_of(earlier, rivals).empty()) continue;
    const auto is_read = [](const DataUse& use) { return use.kind == DataUse::Kind::read; };
    if (!conflicts_of(without_uses(earlier, is_read), rivals).empty()) return;
    order.stop = unit.statements[start].place;
    outcomes.push_back(runs_.run_one(with_order(serial.scenario, order)));
  }
}

/// Threads also share memory, connections and mutexes, which no statement shows. So the unit also
/// stops right after each conflict, and against itself at its first and its last statement.
void StopSearch::run_on_one_replica(Order order, const Footprint& unit,
                                    const std::vector<Footprint>& rivals,
                                    std::vector<Outcome>& outcomes) {
  const OrderedUnit& stopped = order.units[order.stopped];
  OrderedUnit& rival = order.units[order.stopped + 1];
  const std::string group = group_of_node(stopped.node);
  if (order.rivals > 1 || stopped.is_job() || rival.is_job() || group_of_node(rival.node) != group)
    return;
  rival.node = stopped.node;
  std::set<std::size_t> stops = stops_around(conflicts_of(unit, rivals));
  for (std::size_t i = unit.statements.size(); race_.is_of_one_kind && i-- > 0;) {
    if (unit.statements[i].uses.empty()) continue;
    stops.insert({0, i});
    break;
  }
  for (std::size_t i = 0; race_.stops_everywhere && i < unit.statements.size(); ++i)
    stops.insert(i);
  for (const std::size_t stop : stops) {
    order.stop = unit.statements[stop].place;
    if (single_threaded_.contains(group) || !order.has_stop()) return;
    Outcome outcome = runs_.run_one(with_order(race_.scenario, order));
    if (has_data(outcome) && !could_rival_start(outcome)) {
      single_threaded_.insert(group);
    } else {
      outcomes.push_back(std::move(outcome));
    }
  }
}

std::vector<Outcome> StopSearch::run_single_stops() {
  std::vector<Outcome> outcomes;
  for (const Outcome& serial : serial_runs_) {
    if (!is_stopped_in(order_in(serial.scenario))) continue;
    compares_series(serial) ? run_between_steps(serial, outcomes) : run_stops(serial, outcomes);
  }
  return outcomes;
}

std::vector<Outcome> StopSearch::run_double_stops() {
  std::vector<Outcome> outcomes;
  for (Role& role : roles_) {
    Order& order = role.order;
    if (order.rivals > 1) continue;
    for (const UnitStatement& stop : role.passed) {
      order.stop = stop;
      order.rival_stop = {};
      const Outcome single = runs_.run_one(with_order(race_.scenario, order));
      if (!has_data(single) || unit_log_of(single).units[order.stopped].node ==
                                   unit_log_of(single).units[order.stopped + 1].node)
        continue;
      std::vector<Footprint> stopped{footprint_of(single, order.stopped)};
      for (const Outcome& serial : serial_runs_)
        std::ranges::move(rivals_in(serial, order.units[order.stopped + 1]),
                          std::back_inserter(stopped));
      // What the unit has sent before its stop comes first wherever the rival stops.
      for (Footprint& one : stopped) {
        const auto rest = std::ranges::find(one.statements, stop, &FootprintStatement::place);
        if (rest != one.statements.end()) one.statements.erase(one.statements.begin(), rest);
      }
      for (const UnitStatement& second :
           stops_of(footprint_of(single, order.stopped + 1), stopped)) {
        if (second.is_inside || CancellationScope::is_cancelled()) continue;
        order.rival_stop = second;
        outcomes.push_back(runs_.run_one(with_order(race_.scenario, order)));
      }
    }
  }
  return outcomes;
}

std::vector<Outcome> StopSearch::run_long_stops() {
  std::vector<Outcome> outcomes;
  for (const Role& role : roles_) {
    for (const Order& order : role.with_long_stops) {
      Outcome outcome = runs_.run_one(with_order(race_.scenario, order));
      if (!has_data(outcome)) {
        outcomes.push_back(std::move(outcome));
        break;
      }
      const UnitLog& log = unit_log_of(outcome);
      // A rival that goes on waiting, or gives up, does so at the other stops too.
      const UnitRun& rival = log.units[order.stopped + 1];
      if (rival.was_refused || rival.to > log.resumed) break;
      if (!log.units[order.stopped].was_refused) outcomes.push_back(std::move(outcome));
    }
  }
  return outcomes;
}

}  // namespace lockstep::directed
