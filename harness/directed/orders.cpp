#include "harness/directed/orders.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include <utility>
#include "checker/work/units.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t jobs_without_load = 6;
/// The end of the order ends a run that has a load.
constexpr Duration time_for_order = 30min;

bool is_request_of_load(const Event& event, const EventLog& log) {
  return event.protocol == Protocol::http && event.client.starts_with("load-") &&
         !log.is_from_application(event);
}

/// Such a worker, for example a leader, would lose its lock while it waits for its turn.
bool holds_lock_between_jobs(const Record& record, const std::string& loop) {
  return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
    return std::ranges::count_if(record.events->visits, [&](const PointVisit& visit) {
             return visit.at > hold.from && visit.at < hold.to && visit.client == holder &&
                    statement_at(visit.point) == loop;
           }) > 1;
  });
}

/// The groups of programs that serve no requests.
std::set<std::string> worker_groups_in(const EventLog& log) {
  std::set<std::string> groups;
  for (const ObservedConnection& one : log.connections) {
    if (one.origin == ObservedConnection::Origin::application)
      groups.insert(group_of_node(one.client));
  }
  for (const ObservedConnection& one : log.connections) {
    if (one.client != one.server) groups.erase(group_of_node(one.server));
  }
  return groups;
}

/// For each such group, the statement with which most of its units begin.
std::map<std::string, std::string> loops_in(const Record& record) {
  if (!record.events) return {};
  const EventLog& log = *record.events;
  std::set<std::size_t> first_events;
  for (const Unit& unit : units_of(record)) first_events.insert(unit.events.front()->index);
  std::map<std::string, std::map<std::string, int>> counts;
  for (const PointVisit& visit : log.visits) {
    if (visit.event && first_events.contains(*visit.event))
      ++counts[group_of_node(visit.client)][statement_at(visit.point)];
  }
  const std::set<std::string> workers = worker_groups_in(log);
  std::map<std::string, std::string> loops;
  for (const auto& [group, statements] : counts) {
    const auto& [loop, count] =
        *std::ranges::max_element(statements, {}, [](const auto& one) { return one.second; });
    if (workers.contains(group) && count > 1 && !holds_lock_between_jobs(record, loop))
      loops[group] = loop;
  }
  return loops;
}

}  // namespace

const UnitLog& unit_log_of(const Outcome& outcome) {
  static const UnitLog none;
  const std::shared_ptr<const EventLog>& log = outcome.record.events;
  return log && log->units ? *log->units : none;
}

Scenario directed_setup(const Outcome& busy) {
  Scenario setup = busy.scenario;
  setup.faults.clear();
  setup.programs.traffic = TrafficPattern::steady;
  setup.programs.preempts = false;
  setup.duration = unit_log_of(busy).requests.empty()
                       ? std::min<Duration>(setup.duration, 1min) + 10s
                       : time_for_order;
  return setup;
}

Scenario fault_free(Scenario scenario) {
  scenario.faults.clear();
  if (is_directed(scenario)) return scenario;
  Fault& unreached = scenario.faults.emplace_back();
  unreached.kind = "pause";
  unreached.targets = {"self"};
  unreached.when.step = point_prefix;
  return scenario;
}

std::map<std::string, std::string> job_loops_of(const Outcome& busy, Experiments& runs) {
  const bool needs_visits =
      busy.record.events->visits.empty() && !worker_groups_in(*busy.record.events).empty();
  return loops_in(needs_visits ? runs.run_one(fault_free(busy.scenario)).record : busy.record);
}

Order serial_order_of(const Outcome& busy, Experiments& runs, Duration longest_stop) {
  const auto loops = job_loops_of(busy, runs);
  Order order{.longest_stop = longest_stop};
  std::ranges::copy(std::views::values(loops), std::back_inserter(order.loops));
  const std::vector<OrderedUnit>& requests = unit_log_of(busy).requests;
  const std::size_t count = requests.empty() ? jobs_without_load : requests.size();
  for (std::size_t i = 0; i < count; ++i) {
    if (!requests.empty()) order.units.push_back(requests[i]);
    for (const std::string& group : std::views::keys(loops)) order.units.push_back({group});
  }
  return order;
}

std::vector<std::string> replicas_for(const OrderedUnit& unit, std::vector<std::string> nodes) {
  const std::string group = unit.is_job() ? unit.node : group_of_node(unit.node);
  std::erase_if(nodes, [&](const std::string& node) { return group_of_node(node) != group; });
  return nodes;
}

Order without_stop(Order order) {
  order.stop = order.rival_stop = {};
  return order;
}

Order with_rivals_first(Order order) {
  const auto stopped = order.units.begin() + static_cast<std::ptrdiff_t>(order.stopped);
  std::rotate(stopped, stopped + 1, stopped + 1 + static_cast<std::ptrdiff_t>(order.rivals));
  return without_stop(std::move(order));
}

Scenario with_equal_delay(const Outcome& interleaved) {
  const UnitLog& log = unit_log_of(interleaved);
  Order order = order_in(interleaved.scenario);
  order.rivals = 0;
  order.rival_stop = {};
  if (log.stop)
    order.longest_stop =
        std::min(order.longest_stop, log.resumed - interleaved.record.events->visits[*log.stop].at);
  return with_order(interleaved.scenario, order);
}

Scenario with_other_timing(const Scenario& scenario, int number) {
  // Many timestamps have whole seconds, and another seed moves the start by up to one.
  constexpr Duration shift = 3100ms;
  Order order = order_in(scenario);
  order.delay += shift * number;
  Scenario other = with_order(scenario, order);
  other.seed += static_cast<std::uint64_t>(number);
  return other;
}

bool has_data(const Outcome& outcome) {
  return unit_log_of(outcome).is_complete && unit_log_of(outcome).data_error.empty();
}

bool took_same_course(const Outcome& one, const Outcome& other) {
  const auto course_of = [](const Outcome& outcome) {
    std::map<std::string, std::int64_t> counts;
    for (const DataItem& item : unit_log_of(outcome).data)
      counts[item.is_of_key ? "" : item.object] += item.count;
    std::erase_if(counts, [](const auto& count) { return count.second == 0; });
    std::vector<std::string> statuses;
    for (const UnitRun& run : unit_log_of(outcome).units) {
      if (!run.unit.is_job()) statuses.push_back(run.status);
    }
    return std::pair(counts, statuses);
  };
  return has_data(one) && has_data(other) && course_of(one) == course_of(other) &&
         std::ranges::equal(one.record.application.invariants, other.record.application.invariants,
                            {}, &InvariantResult::status, &InvariantResult::status);
}

bool could_rival_start(const Outcome& interleaved) {
  const UnitLog& log = unit_log_of(interleaved);
  if (!log.stop) return true;
  const WorldTime began = log.units.at(order_in(interleaved.scenario).stopped + 1).from;
  return std::ranges::any_of(interleaved.record.events->events, [&](const Event& one) {
    return one.sent >= began && one.read < log.resumed;
  });
}

bool has_overlapping_requests(const Outcome& serial) {
  const EventLog& log = *serial.record.events;
  WorldTime busy_until{};
  for (const Event& event : log.events) {
    if (!is_request_of_load(event, log) || event.replied == never) continue;
    if (event.sent < std::exchange(busy_until, std::min(event.replied, finished_at(event, log))))
      return true;
  }
  return false;
}

bool has_own_concurrency(const Outcome& serial) {
  if (has_overlapping_requests(serial)) return true;
  const EventLog& log = *serial.record.events;
  std::set<std::size_t> ordered;
  for (const UnitRun& unit : log.units->units)
    ordered.insert(unit.events.begin(), unit.events.end());
  return std::ranges::any_of(log.events, [&](const Event& event) {
    return !ordered.empty() && event.index > *ordered.begin() && !ordered.contains(event.index) &&
           log.is_from_application(event) &&
           std::ranges::any_of(event.accesses, [](const DataAccess& one) {
             return one.writes() && one.has_effect;
           });
  });
}

bool compares_series(const Outcome& outcome) {
  const Order order = order_in(outcome.scenario);
  return outcome.record.events &&
         std::ranges::any_of(order.units | std::views::drop(order.compared_from),
                             [&](const OrderedUnit& unit) {
                               return length_of_series(unit, *outcome.record.events) > 0;
                             });
}

std::vector<std::size_t> starts_of_later_requests(const Outcome& serial, std::size_t unit) {
  const EventLog& log = *serial.record.events;
  const UnitRun& run = log.units->units.at(unit);
  std::vector<std::size_t> starts;
  if (run.unit.is_job()) return starts;
  for (const Event& event : log.events) {
    if (!is_request_of_load(event, log)) continue;
    const auto first = std::ranges::find_if(
        run.visits, [&](std::size_t one) { return log.visits[one].at >= event.sent; });
    const auto position = static_cast<std::size_t>(first - run.visits.begin());
    if (position > 0 && position < run.visits.size() &&
        (starts.empty() || starts.back() != position))
      starts.push_back(position);
  }
  return starts;
}

Trigger trigger_at(const EventLog& log, std::size_t visit) {
  const std::string& point = log.visits[visit].point;
  const auto count =
      std::ranges::count(log.visits | std::views::take(visit + 1), point, &PointVisit::point);
  return {.step = point, .occurrence = static_cast<std::uint32_t>(count)};
}

Scenario with_fault_at(Scenario scenario, const Trigger& trigger) {
  const Trigger old = scenario.faults.front().when;
  for (Fault& fault : scenario.faults) {
    if (fault.when == old) fault.when = trigger;
  }
  return scenario;
}

}  // namespace lockstep::directed
