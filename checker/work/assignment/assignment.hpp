#pragma once
// Decides which request or job each statement belongs to. It has three kinds of evidence, and a
// unit (checker/work/units.hpp) takes the first that applies:
//
// 1. by_order.cpp: a directed run lets only certain units work at a time.
// 2. by_thread.cpp: the statement's thread, process or transaction has only one request or job.
// 3. by_fit.cpp: the statement continues the unit that it fits best. This is a guess, so no event
//    keeps it.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/work/units.hpp"
#include "core/unit_log.hpp"

namespace lockstep {

/// What the conductor of a directed run knows about its requests, besides their times.
struct Direction {
  const Order& order;
  /// Whether the node may work for the request.
  std::function<bool(const std::string& node, const OrderedUnit& request)> serves;
  std::string stopped_node{};
  bool delays_bytes = false;  // The stop has held back one statement, and not its whole node.
};

/// The request that the node works for at that time, among the units from `first` on.
std::optional<std::size_t> ordered_request_of(const std::string& node, WorldTime at,
                                              std::size_t first, const UnitLog& log,
                                              const Direction& direction);
/// Sets UnitRun::events of each request, and points the visit of a delayed statement to its event.
void assign_to_ordered_requests(EventLog& events, UnitLog& log, const Direction& direction);

/// Sets Event::unit and Event::attribution. An event keeps Attribution::none if its process was
/// working on several things, and neither its thread nor its transaction says on which.
void attribute_to_units(EventLog& log);

/// The units have their events, but no touches and times yet. A loop that acquires one of
/// `lock_keys` again begins another unit.
std::vector<Unit> group_into_units(const Record& record, const std::set<std::string>& lock_keys);

}  // namespace lockstep
