#include "harness/directed/unread_stores.hpp"

#include <algorithm>

#include "checker/work/footprint.hpp"
#include "core/lower_case.hpp"
#include "core/point.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

/// A lock file and the keys of a lock's queue are gone after the release. A file with `flock`
/// stays.
bool is_part_of_lock(const std::string& object, Protocol protocol, const EventLog& log) {
  return std::ranges::any_of(log.grants, [&](const ObservedGrant& grant) {
    return grant.hold.release &&
           (protocol != Protocol::file || grant.scope == LockOperation::Scope::key) &&
           (object == grant.key || object.starts_with(grant.key + "/"));
  });
}

bool moves_sequence(const std::string& statement) {
  return in_lower_case(statement).find("setval(") != std::string::npos;
}

/// Empty if the event changes no data, or only data that is read.
std::string unread_store_of(const Event& event, const EventLog& log, const UnitLog& units) {
  // The values of a sequence are renamed, so it does not show where a request has moved one.
  if (event.protocol == Protocol::postgres && moves_sequence(event.statement)) return "sequences";
  const auto written = std::ranges::find_if(event.accesses, [&](const DataAccess& access) {
    return access.writes() && !is_part_of_lock(access.object, event.protocol, log);
  });
  const bool writes_data = written != event.accesses.end();
  if (event.protocol == Protocol::file) return writes_data ? without_ids(written->object) : "";
  if (!event.connection || !(is_coordination(event.protocol) ? writes_data : may_change(event)))
    return "";
  const auto service = units.is_read.find(group_of_node(log.connections[*event.connection].store));
  if (service == units.is_read.end()) return "";  // It is another program of the application.
  return service->second && event.protocol != Protocol::unknown ? "" : service->first;
}

}  // namespace

std::set<std::string> unread_stores_of(const Outcome& outcome) {
  const UnitLog& units = unit_log_of(outcome);
  if (units.units.empty()) return {};
  const EventLog& log = *outcome.record.events;
  std::set<std::string> stores = units.unwatched;
  for (const Event& event : log.events) {
    if (log.is_from_application(event) && event.sent >= units.began)
      stores.insert(unread_store_of(event, log, units));
  }
  stores.erase("");
  return stores;
}

}  // namespace lockstep::directed
