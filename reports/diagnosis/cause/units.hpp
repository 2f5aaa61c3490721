#pragma once
// Groups the events of real programs into units of work: requests, jobs, and the turns of a loop.

#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep::reports {

/// One access to data, with the time at which it took place in the store.
struct Touch {
  const Event* event = nullptr;
  const DataAccess* access = nullptr;
  std::string store{};      // with its database
  WorldTime at{};           // a read's snapshot, or when others could see a write
  bool is_locking = false;  // The object is a lock, and not data.

  const std::string& object() const { return access->object; }
};

struct Unit {
  std::string node;
  const Event* request = nullptr;  // the HTTP request that it serves, if any
  std::vector<const Event*> events{};
  /// False if its events were matched by their order, because its process interleaves several.
  bool is_certain = true;
  std::vector<Touch> reads{};
  std::vector<Touch> writes{};  // that took effect
  std::vector<Touch> misses{};  // writes that found nothing to change
  std::vector<Touch> expiries{};
  WorldTime from{};
  WorldTime to{};
};

/// In the order of their beginnings. They point into the record's events.
std::vector<Unit> units_of(const Record& record);

/// What the invariants read. It is empty if the application uses none of that, as with a view.
std::set<std::string> objects_that_matter(const EventLog& log);
std::set<std::string> objects_read_by(const std::vector<Unit>& units);

/// The unit that has the event; null if there is none.
const Unit* unit_with(const std::vector<Unit>& units, const Event& event);

/// When the server executed it, or else when it was sent.
inline WorldTime time_of(const Event& event) {
  return event.replied == never ? event.sent : event.replied;
}

/// When the node's programs first died in [from, to]; `never` if they did not.
WorldTime death_between(const Record& record, const std::string& node, WorldTime from,
                        WorldTime to = never);

}  // namespace lockstep::reports
