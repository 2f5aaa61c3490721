#include "formats/scenario/entries.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/cluster_log.hpp"
#include "core/fault_kinds.hpp"

namespace lockstep::scenario_file {
namespace {

constexpr std::size_t most_ordered_units = 100'000;
constexpr std::size_t highest_load_number = 20 * most_recorded_requests;

/// The name by which `lockstep test` calls the fault. The nodes of a deployment can have any name,
/// so a fault on one of them keeps the name of its kind.
std::string_view name_in_file(const Fault& fault, const Scenario& scenario) {
  if (fault.targets.size() != 1) return fault.kind;
  const std::string& target = fault.targets.front();
  if (target == "self") {
    const bool is_of_server = fault.when.step == elected_step || fault.when.step == ready_step;
    return name_of_kind(fault.kind, !is_of_server);
  }
  if (target.starts_with("client-")) return name_of_kind(fault.kind, true);
  if (runs_deployment(scenario)) return fault.kind;
  return name_of_kind(fault.kind, false);
}

FaultEntry entry_of(const Fault& fault, const Scenario& scenario) {
  FaultEntry entry{fault, fault.when};
  entry.kind = name_in_file(fault, scenario);
  if (fault.when.step.empty()) {
    static_cast<Trigger&>(entry) = {.at = fault.when.at};
    return entry;
  }
  entry.at = {};
  if (is_point(entry.step))
    entry.point = parts_of_point(std::exchange(entry.step, {}).substr(point_prefix.size()));
  return entry;
}

OrderEntry entry_of(const Order& order) {
  OrderEntry entry{order};
  for (const std::string& loop : order.loops) entry.loop_entries.push_back(parts_of_point(loop));
  const auto mark_stop = [](UnitEntry& unit, const UnitStatement& stop) {
    if (stop.name.empty()) return;
    (stop.is_inside ? unit.stops_inside : unit.stops_before) =
        StopEntry{parts_of_point(stop.name), stop.occurrence};
  };
  for (std::size_t i = 0; i < order.units.size(); ++i) {
    UnitEntry& unit = entry.unit_entries.emplace_back(UnitEntry{order.units[i]});
    unit.prepares = i < order.compared_from;
    unit.is_rival = i > order.stopped && i <= order.stopped + order.rivals;
    if (i == order.stopped) mark_stop(unit, order.stop);
    if (unit.is_rival && i == order.stopped + 1) mark_stop(unit, order.rival_stop);
  }
  return entry;
}

/// Returns why the unit cannot come next, or an empty text.
std::string_view add_unit(const UnitEntry& unit, Order& order) {
  const std::size_t index = order.units.size();
  order.units.push_back(static_cast<const OrderedUnit&>(unit));
  if (unit.node.empty() || (!unit.is_job() && (unit.load == 0 || unit.sender == 0)))
    return "needs a node, and as a request also a load and a sender";
  if (unit.prepares && (order.compared_from++ != index || order.has_stop()))
    return "prepares the data, so it must come before the other units";
  if (unit.is_rival && (!order.has_stop() || order.stopped + ++order.rivals != index))
    return "must follow the stopped unit or another rival";
  const std::optional<StopEntry>& stop = unit.stops_inside ? unit.stops_inside : unit.stops_before;
  if (!stop) return "";
  if (stop->program.empty()) return "needs the program of its stop";
  if (unit.stops_inside && unit.stops_before) return "has two stops";
  const UnitStatement statement{name_of(*stop), stop->occurrence, unit.stops_inside.has_value()};
  if (!order.has_stop()) {
    order.stopped = index;
    order.stop = statement;
    return "";
  }
  order.rival_stop = statement;
  const bool may_stop = unit.is_rival && order.rivals == 1 && !statement.is_inside;
  return may_stop ? "" : "cannot stop: only the first rival can, and only before a statement";
}

}  // namespace

ScenarioEntry entry_of(const Scenario& scenario) {
  ScenarioEntry entry{scenario};
  if (scenario.programs.order) entry.order = entry_of(*scenario.programs.order);
  if (scenario.programs.recorded) entry.recorded = *scenario.programs.recorded;
  for (const Fault& fault : scenario.faults)
    entry.fault_entries.push_back(entry_of(fault, scenario));
  return entry;
}

Fault fault_of(const FaultEntry& entry) {
  Fault fault = static_cast<const Fault&>(entry);
  fault.kind = kind_named(entry.kind);
  fault.when = static_cast<const Trigger&>(entry);
  if (entry.point) fault.when.step = std::string(point_prefix) + name_of(*entry.point);
  return fault;
}

Result<Order> order_of(const OrderEntry& entry) {
  if (entry.unit_entries.size() > most_ordered_units) {
    return fail(ErrorCode::invalid,
                fmt::format("the order has more than {} units", most_ordered_units));
  }
  Order order = static_cast<const Order&>(entry);
  for (const PointParts& loop : entry.loop_entries) order.loops.push_back(name_of(loop));
  for (const UnitEntry& unit : entry.unit_entries) {
    const std::string_view why = add_unit(unit, order);
    if (!why.empty())
      return fail(ErrorCode::invalid, fmt::format("unit {} {}", order.units.size(), why));
  }
  return order;
}

Result<SharedLoads> checked_loads(RecordedLoads loads) {
  const std::span<const RecordedRequest> all = loads.requests;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const RecordedRequest& request = all[i];
    const auto is_earlier = [&](std::size_t number) {
      return std::ranges::binary_search(all.first(i), number, {}, &RecordedRequest::number);
    };
    if ((i > 0 && request.number <= all[i - 1].number) || request.number > highest_load_number ||
        request.recording == 0 || request.recording >= all.front().number ||
        !std::ranges::all_of(request.needs, is_earlier)) {
      return fail(ErrorCode::invalid,
                  fmt::format("recorded request {} has a wrong number of a load", i + 1));
    }
  }
  return SharedLoads(std::move(loads));
}

}  // namespace lockstep::scenario_file
