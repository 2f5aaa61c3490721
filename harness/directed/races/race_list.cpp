#include "harness/directed/races/race_list.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::directed {
namespace {

/// A small batch spends much of its time on starting the programs, but a small plan needs several
/// too.
constexpr std::uint64_t least_experiments_per_batch = 16;
constexpr std::uint64_t most_experiments_per_batch = 80;
constexpr std::uint64_t wanted_batches = 8;

std::string name_of_overlap(std::vector<std::string> names) {
  if (names.size() == 2 && names[0] == names[1]) names[1] = "itself";
  return fmt::format("{} with {}", names.front(), fmt::join(std::span(names).subspan(1), " and "));
}

}  // namespace

std::uint64_t expected_experiments(const std::vector<RaceGroup>& batch) {
  std::uint64_t count = 0;
  for (const RaceGroup& group : batch) {
    for (const Race& race : group.races) count += race.expected_experiments;
  }
  return count;
}

void RaceList::add_saved(const Scenario& saved, std::size_t number) {
  Order order = order_in(saved);
  if (order.rivals == 0) return;
  order.units.resize(order.stopped + order.rivals + 1);
  order.compared_from = order.stopped;
  order.late_work = std::max(order.late_work.value_or(0s), flows_.late_work);
  // The search finds out again whether a longer stop stays within today's leases.
  order.longest_stop = std::min(order.longest_stop, flows_.order_of({}).longest_stop);
  Race& race = add(with_order(saved, without_stop(order)), 2);
  race.stops_everywhere = order.units[order.stopped].node == order.units.back().node;
  race.stops_only_first = order.rivals > 1;
  race.saved = number;
}

Order RaceList::with_rivals_elsewhere(Order order) const {
  for (OrderedUnit& rival : std::span(order.units).subspan(order.compared_from + 1)) {
    if (!rival.is_job()) rival.node = flows_.replicas_for(rival).back();
  }
  return order;
}

Race* RaceList::add(std::optional<Order> order, std::size_t stops, bool stops_only_first,
                    bool is_of_one_kind) {
  if (!order) return nullptr;
  const OrderedUnit& first = order->units[order->compared_from];
  for (const OrderedUnit& rival : std::span(order->units).subspan(order->compared_from + 1)) {
    if (rival.is_job() && rival == first && flows_.replicas_for(rival).size() < 2) return nullptr;
  }
  order = with_rivals_elsewhere(*order);
  const Scenario scenario = flows_.scenario_of(*order);
  if (!planned_.insert(*with_order({}, *order).programs.order).second) return nullptr;
  for (const OrderedUnit& unit : std::span(order->units).subspan(order->compared_from))
    loads_.insert(unit.load);
  Race& race = add(scenario, stops);
  race.stops_only_first = stops_only_first;
  race.is_of_one_kind = is_of_one_kind;
  return &race;
}

std::vector<std::string> RaceList::names_of_units(const Scenario& scenario) const {
  const Order order = order_in(scenario);
  std::vector<std::string> names;
  for (const OrderedUnit& unit : std::span(order.units).subspan(order.compared_from))
    names.push_back(flows_.name_in(scenario, unit));
  std::ranges::sort(names);
  return names;
}

std::string RaceList::name_of_group(const Order& order) const {
  return name_of_overlap(names_of_units(flows_.scenario_of(order)));
}

Race& RaceList::add(const Scenario& scenario, std::size_t stops) {
  const std::vector<std::string> names = names_of_units(scenario);
  const auto [known, is_new] = numbers_.try_emplace(name_of_overlap(names), groups_.size());
  if (is_new) groups_.push_back({known->first, {names.begin(), names.end()}});
  return groups_[known->second].races.emplace_back(
      Race{.scenario = scenario, .expected_experiments = serial_experiments + stops});
}

Race& RaceList::race_of(const Order& order) {
  std::vector<Race>& races = groups_[numbers_.at(name_of_group(order))].races;
  return *std::ranges::find(races, flows_.scenario_of(with_rivals_elsewhere(order)),
                            &Race::scenario);
}

std::vector<std::vector<RaceGroup>> RaceList::take_batches() {
  std::vector<std::vector<RaceGroup>> batches;
  const std::uint64_t experiments_per_batch =
      std::clamp(expected_experiments(groups_) / wanted_batches, least_experiments_per_batch,
                 most_experiments_per_batch);
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    if (batches.empty() || expected_experiments(batches.back()) >= experiments_per_batch)
      batches.emplace_back();
    groups_[i].number = i;
    batches.back().push_back(std::move(groups_[i]));
  }
  return batches;
}

}  // namespace lockstep::directed
