#pragma once
// The forms that a scenario, its faults and its order have in a file, where those differ from the
// types in core/.

#include <optional>
#include <vector>

#include "core/point.hpp"
#include "core/result.hpp"
#include "core/scenario.hpp"

namespace lockstep::scenario_file {

/// Fault::when is unused, because the trigger's keys stand beside the others.
struct FaultEntry : Fault, Trigger {
  std::optional<PointParts> point{};
};

struct StopEntry : PointParts {
  std::size_t occurrence = 1;
};

struct UnitEntry : OrderedUnit {
  bool prepares = false;
  bool is_rival = false;
  std::optional<StopEntry> stops_before{};
  std::optional<StopEntry> stops_inside{};
};

/// Its entries replace the units, the loops and the stops of the order.
struct OrderEntry : Order {
  std::vector<PointParts> loop_entries{};
  std::vector<UnitEntry> unit_entries{};
};

struct ScenarioEntry : Scenario {
  std::optional<OrderEntry> order{};
  std::optional<RecordedLoads> recorded{};
  std::vector<FaultEntry> fault_entries{};
};

ScenarioEntry entry_of(const Scenario& scenario);

Fault fault_of(const FaultEntry& entry);
/// Fails if the marks of the units contradict each other.
Result<Order> order_of(const OrderEntry& entry);
/// Fails unless the numbers of the loads rise, and each request needs only earlier ones.
Result<SharedLoads> checked_loads(RecordedLoads loads);

}  // namespace lockstep::scenario_file
