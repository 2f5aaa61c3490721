// The part of Conductor that decides which unit each statement belongs to.
#include <algorithm>

#include "core/sqlite_event.hpp"
#include "programs/deployment/directed/conductor.hpp"

namespace lockstep::deployment {

/// A command may choose any replica, and a replica may call other programs.
bool Conductor::serves(const std::string& node, const OrderedUnit& request) const {
  const Load& load = deployment_.loads[request.load - 1];
  const NodeGroup& group = deployment_.group_of(node);
  if (takes_turns(order_, group.name)) return false;
  if (group.name != load.group) return group.ready.port != 0;
  return node == request.node || !load.command.empty() || load.retries > 0;
}

std::optional<std::size_t> Conductor::request_of(const std::string& node, WorldTime at,
                                                 std::size_t first) const {
  std::optional<std::size_t> found;
  for (std::size_t i = first; i < order_.units.size() && at >= log_.units[i].from; ++i) {
    const UnitRun& run = log_.units[i];
    if (run.unit.is_job() || at > run.to || !serves(node, run.unit)) continue;
    if (!found || at < log_.resumed || node != stopped_node_->name()) found = i;
  }
  return found;
}

/// Requests of one load may share a connection, but each sends each statement as often as the
/// other.
bool Conductor::is_of_rival(const Event& event, const EventLog& events, const UnitLog& log,
                            bool is_on_its_connection) const {
  const UnitRun& stopped = log.units[order_.stopped];
  const UnitRun& rival = log.units[order_.stopped + 1];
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

/// A worker may have asked for its job during an earlier order.
LogPosition Conductor::first_position() const {
  LogPosition first = start_;
  for (const UnitRun& run : log_.units) {
    if (!run.events.empty()) first.event = std::min(first.event, run.events.front());
    if (!run.visits.empty()) first.visit = std::min(first.visit, run.visits.front());
  }
  return first;
}

UnitLog Conductor::complete(EventLog& events, LogPosition first) const {
  UnitLog log = log_;
  if (log.stop) *log.stop -= first.visit;
  for (UnitRun& run : log.units) {
    for (std::size_t& event : run.events) event -= first.event;
    for (std::size_t& visit : run.visits) visit -= first.visit;
  }
  std::map<std::optional<std::size_t>, std::size_t> users;  // the last one of each connection
  bool awaits_delayed = delays_bytes_;
  std::size_t first_open = 0;
  for (const Event& event : events.events) {
    if (!events.is_from_application(event) || event.protocol == Protocol::output) continue;
    while (first_open < order_.units.size() && log.units[first_open].to < event.sent) ++first_open;
    std::optional<std::size_t> unit = request_of(event.client, event.sent, first_open);
    if (!unit) continue;
    // Two requests are open on one node only if a rival was kept out until the stop ended.
    if (delays_bytes_ && log.stop && event.sent >= log.resumed &&
        event.client == stopped_node_->name()) {
      std::optional<std::size_t>& delayed = events.visits.at(*log.stop).event;
      if (awaits_delayed && delayed && events.events[*delayed].shape == event.shape) {
        awaits_delayed = false;
        delayed = event.index;
      } else if (unit == order_.stopped &&
                 is_of_rival(event, events, log, users[event.connection] == *unit + 1)) {
        ++*unit;
      }
    }
    users[event.connection] = *unit;
    log.units[*unit].events.push_back(event.index);
  }
  return log;
}

}  // namespace lockstep::deployment
