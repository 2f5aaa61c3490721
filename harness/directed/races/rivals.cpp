#include "harness/directed/races/rivals.hpp"

#include <algorithm>
#include <tuple>

namespace lockstep::directed {
namespace {

/// Adds the flow under a number that no other flow has.
OrderedUnit numbered(OrderedUnit flow, std::vector<OrderedUnit>& all) {
  while (std::ranges::count(all, flow.request, &OrderedUnit::request) > 0) ++flow.request;
  return all.emplace_back(flow);
}

/// Recorded requests that need the same earlier one work on the same object.
std::vector<OrderedUnit> recorded_state_of(const Flows& flows,
                                           const std::vector<Example>& examples) {
  std::vector<OrderedUnit> state;
  for (const Example& example : examples) {
    if (!flows.is_recorded(example.request)) continue;
    std::ranges::set_union(std::exchange(state, {}), example.state, std::back_inserter(state), {},
                           &OrderedUnit::load, &OrderedUnit::load);
  }
  for (std::size_t i = 0; i < state.size(); ++i) state[i].request = i + 1;
  return state;
}

}  // namespace

bool is_same_flow(const OrderedUnit& one, const OrderedUnit& other) {
  return std::tie(one.request, one.load, one.sender, one.id) ==
         std::tie(other.request, other.load, other.sender, other.id);
}

std::size_t stops_between(const Example& one, const Example& other, RowMatch rows) {
  return stops_of(one.summary.footprint, {other.summary.footprint}, rows).size() +
         stops_of(other.summary.footprint, {one.summary.footprint}, rows).size();
}

std::size_t weight_of_pair(const Example& one, const Example& other, RowMatch rows) {
  const Footprint& first = one.summary.footprint;
  const Footprint& second = other.summary.footprint;
  const bool conflicts = !conflicts_of(first, {second}, rows).empty();
  return conflicts ? stops_between(one, other, rows) + 1 : 0;
}

const Footprint& main_footprint_of(const Example& example) {
  return example.without_bookkeeping ? *example.without_bookkeeping : example.summary.footprint;
}

std::optional<Order> order_for(const Flows& flows, const std::vector<Example>& examples) {
  std::vector<OrderedUnit> seen;
  std::vector<OrderedUnit> all = recorded_state_of(flows, examples);
  for (const Example& example : examples) {
    if (flows.is_recorded(example.request)) continue;
    for (const OrderedUnit& flow : example.state) {
      if (std::ranges::any_of(seen, [&](const auto& one) { return is_same_flow(one, flow); }))
        continue;
      seen.push_back(flow);
      numbered(flow, all);
    }
  }
  Order order = flows.order_of(all);
  std::vector<OrderedUnit> racing;
  for (const Example& example : examples) {
    OrderedUnit request = example.request;
    const auto has_sender = [&](const OrderedUnit& one) {
      return one.load == request.load && one.sender == request.sender;
    };
    // Both must send the same cookies in every order.
    request.is_detached = flows.is_recorded(unit_of(flows, example));
    if (!unit_of(flows, example).is_job() && !request.is_detached &&
        std::ranges::any_of(racing, has_sender)) {
      request.sender = request.sender % flows.load_of(request).senders + 1;
      if (std::ranges::any_of(racing, has_sender)) return std::nullopt;
    }
    const std::vector<OrderedUnit> units = flows.units_of(numbered(request, all));
    order.units.insert(order.units.end(), units.begin(),
                       units.begin() + static_cast<std::ptrdiff_t>(example.position));
    racing.push_back(units[example.position]);
  }
  order.compared_from = order.units.size();
  order.units.insert(order.units.end(), racing.begin(), racing.end());
  return order;
}

std::optional<Example> aimed_at(const Flows& flows, Example rival, const Example& other) {
  const std::vector<std::string>& ids = flows.load_of(rival.request).ids;
  const auto id = std::ranges::find(ids, flows.id_of(other.request));
  if (id == ids.end()) return std::nullopt;
  const std::string own = flows.id_of(rival.request);
  for (OrderedUnit& flow : rival.state) {
    const std::vector<std::string>& choices = flows.load_of(flow).ids;
    const auto choice = std::ranges::find(choices, *id);
    if (flows.id_of(flow) == own && choice != choices.end())
      flow.id = static_cast<std::size_t>(choice - choices.begin()) + 1;
  }
  rival.request.id = static_cast<std::size_t>(id - ids.begin()) + 1;
  return rival;
}

std::vector<Example> recorded_pair_of(const Flows& flows, const Variants& one,
                                      const Variants& other, RowMatch rows) {
  std::vector<Example> pair;
  for (const Example* a : one) {
    for (const Example* b : other) {
      if (weight_of_pair(*a, *b, rows) > 0 &&
          (pair.empty() ||
           recorded_state_of(flows, {*a, *b}).size() < recorded_state_of(flows, pair).size()))
        pair = {*a, *b};
    }
  }
  if (!pair.empty() && !pair[1].summary.footprint.writes()) std::swap(pair[0], pair[1]);
  return pair;
}

std::vector<Example> pair_with_id_of(const Flows& flows, const Example& unit,
                                     const Variants& other) {
  std::optional<Example> aimed = aimed_at(flows, *other.front(), unit);
  if (!aimed) return {};
  for (const Example* variant : other) {
    if (variant->request.id == aimed->request.id) aimed->summary = variant->summary;
  }
  return {unit, std::move(*aimed)};
}

std::vector<Example> closest_pair_of(const Variants& one, const Variants& other) {
  std::vector<Example> pair;
  std::size_t weight = 0;
  for (const Example* a : one) {
    for (const Example* b : other) {
      if (weight_of_pair(*a, *b) <= weight) continue;
      pair = {*a, *b};
      weight = weight_of_pair(*a, *b);
    }
  }
  return pair;
}

}  // namespace lockstep::directed
