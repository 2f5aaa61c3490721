#pragma once
// The data that a run's invariants are about.

#include <set>
#include <string>

#include "core/events.hpp"
#include "core/order.hpp"

namespace lockstep {

/// The tables and keys that the invariants' queries and commands have read.
inline std::set<std::string> checked_objects(const EventLog& log) {
  std::set<std::string> objects;
  for (const Event& event : log.events) {
    if (!is_data_store(event.protocol) || event.action != Event::Action::read) continue;
    if (log.connections[event.connection.value_or(0)].origin != ObservedConnection::Origin::tool ||
        event.client == conductor_node) {
      continue;
    }
    for (const DataAccess& access : event.accesses) objects.insert(access.object);
  }
  return objects;
}

}  // namespace lockstep
