#pragma once
// The order of a directed run: a few units of work that run one after the other, of which one may
// stop before a statement while the next ones run. docs/directed-runs.md describes it.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace lockstep {

/// The step that a unit reaches when it stops. A fault can wait for it.
constexpr std::string_view stop_step = "stop";
/// The node that follows the order, and reads the data afterward.
constexpr std::string_view conductor_node = "conductor";

/// A request of a load, or one turn of a worker's loop. All numbers count from 1.
struct OrderedUnit {
  std::string node{};       // the replica of a request, or the group of a job
  std::size_t request = 0;  // the value of {n}; 0 for a job
  std::size_t load = 0;
  std::size_t sender = 0;
  std::size_t id = 0;        // which of the load's `ids` it has; 0 for none
  std::size_t step = 0;      // It sends only this one of the load's steps; 0 for all.
  bool is_repeat = false;    // It sends the same bytes as another unit, as a double click does.
  bool is_detached = false;  // Its sender keeps no cookie and no value of its response.

  bool is_job() const { return request == 0; }
  auto operator<=>(const OrderedUnit&) const = default;
};

/// A place in a unit. It has no literal and no time, so it survives edits of other statements.
struct UnitStatement {
  std::string name{};  // "app sends COMMIT to db-1"
  std::size_t occurrence = 1;
  /// The server stops the statement when it has changed its first row, so before its commit.
  bool is_inside = false;

  auto operator<=>(const UnitStatement&) const = default;
};

struct Order {
  /// For each group of workers that take turns, the statement with which a job begins.
  std::vector<std::string> loops{};
  std::vector<OrderedUnit> units{};
  std::size_t stopped = 0;  // index into `units`
  UnitStatement stop{};     // Without a name, the order is serial.
  std::size_t rivals = 0;   // how many of the following units run during the stop
  Duration longest_stop = 2s;
  Duration gap{};               // before each unit that is no rival
  std::size_t skipped_ids = 0;  // by which the sequences advance before the compared units
  /// If it is positive, the rivals arrive only this long before the faults at the stop end.
  Duration rival_lead{};
  /// The first rival stops here, until the stopped unit has ended.
  UnitStatement rival_stop{};
  /// The units before this one only prepare the data. What they change is not compared.
  std::size_t compared_from = 0;
  /// How long a request goes on working after its answer. If that is known, the data is read when
  /// the last unit has ended, and otherwise after `settle`.
  std::optional<Duration> late_work{};
  Duration delay{};  // before the first unit
  /// The MySQL tables, and the Redis keys as "DATABASE/KEY", that also advance by `skipped_ids`.
  std::vector<std::string> counters{};

  bool has_stop() const { return !stop.name.empty(); }
  auto operator<=>(const Order&) const = default;
};

}  // namespace lockstep
