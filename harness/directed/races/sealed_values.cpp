#include "harness/directed/races/sealed_values.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <span>

#include "harness/directed/races/serial_orders.hpp"

namespace lockstep::directed {
namespace {

using Statements = std::vector<const Event*>;
/// The values that a run has stored, by `object.field`.
using StoredValues = std::map<std::string, std::set<std::string>>;

/// Those that use data. A unit's replica is the same in all orders of one race.
Statements data_statements_of(const OrderedUnit& unit, const Outcome& outcome) {
  const std::span units =
      std::span(unit_log_of(outcome).units).subspan(order_in(outcome.scenario).compared_from);
  const auto run = std::ranges::find(units, unit, &UnitRun::unit);
  Statements statements;
  if (run == units.end()) return statements;
  for (const std::size_t index : run->events) {
    const Event& event = outcome.record.events->events[index];
    if (!event.accesses.empty()) statements.push_back(&event);
  }
  return statements;
}

bool mixes_reads_of(const Statements& own, const Statements& one, const Statements& other) {
  if (!std::ranges::equal(own, one, {}, &Event::shape, &Event::shape) ||
      !std::ranges::equal(own, other, {}, &Event::shape, &Event::shape))
    return false;
  std::set<bool> sides;
  for (std::size_t i = 0; i < own.size(); ++i) {
    const bool is_as_in_one = own[i]->result.rows == one[i]->result.rows;
    if (std::ranges::none_of(own[i]->accesses, &DataAccess::writes) &&
        is_as_in_one != (own[i]->result.rows == other[i]->result.rows))
      sides.insert(is_as_in_one);
  }
  return sides.size() == 2;
}

StoredValues stored_values_in(const Outcome& outcome) {
  StoredValues values;
  for (const DataItem& item : DataFilter().changes_in(unit_log_of(outcome).data)) {
    if (item.count < 0 || item.object == responses_object) continue;
    for (const auto& [field, value] : item.fields) values[item.object + "." + field].insert(value);
  }
  return values;
}

}  // namespace

bool has_mixed_reads(const Outcome& interleaved, const Order& race, Experiments& runs) {
  const std::vector<Order> orders = serial_orders_of(race);
  const Outcome first = runs.run_one(with_order(interleaved.scenario, orders.front()));
  const Outcome last = runs.run_one(with_order(interleaved.scenario, orders.back()));
  if (!has_data(first) || !has_data(last)) return false;
  const Order order = order_in(interleaved.scenario);
  const std::span units = std::span(order.units).subspan(order.compared_from);
  return std::ranges::any_of(units, [&](const OrderedUnit& unit) {
    // Two units on one replica take their random bytes from one stream, in another order.
    return !unit.is_job() && std::ranges::count(units, unit.node, &OrderedUnit::node) == 1 &&
           mixes_reads_of(data_statements_of(unit, interleaved), data_statements_of(unit, first),
                          data_statements_of(unit, last));
  });
}

std::vector<DataDifference> differences_in_sealed_values(const std::set<std::string>& blind,
                                                         const Scenario& interleaving,
                                                         Experiments& fresh) {
  // Many sealed values include a time in whole seconds.
  constexpr Duration shift = 3100ms;
  const Outcome interleaved = fresh.run_one(interleaving);
  if (!has_data(interleaved)) return {};
  StoredValues unexplained = stored_values_in(interleaved);
  std::erase_if(unexplained, [&](const auto& one) { return !blind.contains(one.first); });
  const std::vector<Order> orders = serial_orders_of(order_in(interleaving));
  for (const Order& order : orders) {
    if (unexplained.empty()) return {};
    StoredValues serial = stored_values_in(fresh.run_one(with_order(interleaving, order)));
    for (auto& [name, values] : unexplained)
      std::erase_if(values,
                    [&known = serial[name]](const auto& one) { return known.contains(one); });
    std::erase_if(unexplained, [](const auto& one) { return one.second.empty(); });
  }
  if (unexplained.empty()) return {};
  // The serial orders must repeat their values: the first one with a stop, and the others later.
  for (const Order& order : orders) {
    Order later = order;
    later.delay += shift;
    const Scenario delayed =
        &order == &orders.front() ? with_equal_delay(interleaved) : with_order(interleaving, later);
    StoredValues serial = stored_values_in(fresh.run_one(with_order(interleaving, order)));
    StoredValues repeated = stored_values_in(fresh.run_one(delayed));
    std::erase_if(unexplained,
                  [&](const auto& one) { return serial[one.first] != repeated[one.first]; });
  }
  std::vector<DataDifference> found;
  for (const DataItem& item : unit_log_of(interleaved).data) {
    for (const std::string& field : std::views::keys(item.fields)) {
      const std::string name = item.object + "." + field;
      if (unexplained.erase(name) == 0) continue;
      const bool is_whole = field == "value";
      found.push_back({item.object,
                       "that of a serial order",
                       fmt::format("other content in {}", is_whole ? "its value" : field),
                       {is_whole ? item.object : name}});
    }
  }
  return found;
}

}  // namespace lockstep::directed
