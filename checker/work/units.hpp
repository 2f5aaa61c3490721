#pragma once
// Groups the events of real programs into units of work: requests, jobs, and the turns of a loop.

#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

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
  std::optional<std::size_t> position{};  // in UnitLog::units
};

/// In the order of their beginnings. They point into the record's events.
std::vector<Unit> units_of(const Record& record);

/// A key that is never released is a marker, and so it is data.
std::set<std::string> lock_keys_in(const EventLog& log);
/// The table, the key without its IDs, or the server of an HTTP call.
std::string data_name_of(const Touch& touch);

/// The unit at this position of a directed run; null if it sent nothing.
const Unit* unit_at(const std::vector<Unit>& units, std::size_t position);
/// The unit that has the event; null if there is none.
const Unit* unit_with(const std::vector<Unit>& units, const Event& event);

/// When the server executed it, or else when it was sent.
inline WorldTime time_of(const Event& event) {
  return event.replied == never ? event.sent : event.replied;
}

/// From REPEATABLE READ on, which is MySQL's default, a transaction reads its first snapshot.
inline bool reads_first_snapshot(const Event& event) {
  return event.isolation >= Isolation::repeatable_read ||
         (event.protocol == Protocol::mysql && event.isolation == Isolation::unknown);
}

/// When the node's programs first died in [from, to]; `never` if they did not.
WorldTime death_between(const Record& record, const std::string& node, WorldTime from,
                        WorldTime to = never);

}  // namespace lockstep
