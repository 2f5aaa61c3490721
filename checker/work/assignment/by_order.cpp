// Finds the request of each event of a directed run, from the times at which each could work.
#include <algorithm>
#include <map>

#include "checker/work/assignment/assignment.hpp"
#include "core/sqlite_event.hpp"

namespace lockstep {
namespace {

/// Requests of one load may share a connection, but each sends each statement as often as the
/// other.
bool is_of_rival(const Event& event, const EventLog& events, const UnitLog& log,
                 std::size_t stopped_unit, bool is_on_its_connection) {
  const UnitRun& stopped = log.units[stopped_unit];
  const UnitRun& rival = log.units[stopped_unit + 1];
  if (rival.unit.is_job() || rival.to < event.sent) return false;
  if (is_sqlite(event) && !rival.events.empty())
    return events.events[rival.events.back()].sender == event.sender;
  if (rival.unit.load != stopped.unit.load ||
      (event.transaction && event.transaction != event.index))
    return is_on_its_connection;
  const auto count_in = [&](const UnitRun& unit) {
    return std::ranges::count_if(
        unit.events, [&](std::size_t one) { return events.events[one].shape == event.shape; });
  };
  return count_in(rival) < count_in(stopped);
}

}  // namespace

std::optional<std::size_t> ordered_request_of(const std::string& node, WorldTime at,
                                              std::size_t first, const UnitLog& log,
                                              const Direction& direction) {
  std::optional<std::size_t> found;
  for (std::size_t i = first; i < direction.order.units.size() && at >= log.units[i].from; ++i) {
    const UnitRun& run = log.units[i];
    if (run.unit.is_job() || at > run.to || !direction.serves(node, run.unit)) continue;
    if (!found || at < log.resumed || node != direction.stopped_node) found = i;
  }
  return found;
}

void assign_to_ordered_requests(EventLog& events, UnitLog& log, const Direction& direction) {
  const Order& order = direction.order;
  std::map<std::optional<std::size_t>, std::size_t> users;  // the last one of each connection
  bool awaits_delayed = direction.delays_bytes;
  std::size_t first_open = 0;
  for (const Event& event : events.events) {
    if (!events.is_from_application(event) || event.protocol == Protocol::output) continue;
    while (first_open < order.units.size() && log.units[first_open].to < event.sent) ++first_open;
    std::optional<std::size_t> unit =
        ordered_request_of(event.client, event.sent, first_open, log, direction);
    if (!unit) continue;
    // Two requests are open on one node only if a rival was kept out until the stop ended.
    if (direction.delays_bytes && log.stop && event.sent >= log.resumed &&
        event.client == direction.stopped_node) {
      std::optional<std::size_t>& delayed = events.visits.at(*log.stop).event;
      if (awaits_delayed && delayed && events.events[*delayed].shape == event.shape) {
        awaits_delayed = false;
        delayed = event.index;
      } else if (unit == order.stopped &&
                 is_of_rival(event, events, log, *unit, users[event.connection] == *unit + 1)) {
        ++*unit;
      }
    }
    users[event.connection] = *unit;
    log.units[*unit].events.push_back(event.index);
  }
}

}  // namespace lockstep
