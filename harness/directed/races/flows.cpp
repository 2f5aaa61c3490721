#include "harness/directed/races/flows.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "harness/run.hpp"

namespace lockstep::directed {

Flows::Flows(const Outcome& busy, Duration longest_stop, Experiments& runs)
    : setup_(directed_setup(busy)),
      loads_(busy.record.events->loads),
      nodes_(node_names(busy.scenario).clients),
      loops_(job_loops_of(busy, runs)),
      longest_stop_(longest_stop) {}

OrderedUnit Flows::request(std::size_t load, std::size_t number, std::size_t id) const {
  const LoadEvidence& settings = loads_.at(load - 1);
  return {settings.group + "-1", number, load, (number - 1) % settings.senders + 1,
          settings.ids.empty() ? 0 : id};
}

std::vector<OrderedUnit> Flows::state_of(const OrderedUnit& request) const {
  std::vector<OrderedUnit> state;
  for (const std::size_t need : load_of(request).needs)
    state.push_back(this->request(need, request.request + state.size() + 1));
  return state;
}

std::string Flows::id_of(const OrderedUnit& request) const {
  return request.id == 0 ? "" : load_of(request).ids.at(request.id - 1);
}

std::vector<OrderedUnit> Flows::units_of(const OrderedUnit& request) const {
  const std::size_t steps = load_of(request).steps.size();
  std::vector<OrderedUnit> units(std::max<std::size_t>(steps, 1), request);
  for (std::size_t i = 0; steps > 1 && i < steps; ++i) units[i].step = i + 1;
  std::ranges::move(jobs(), std::back_inserter(units));
  return units;
}

std::vector<OrderedUnit> Flows::jobs() const {
  std::vector<OrderedUnit> units;
  for (const std::string& group : std::views::keys(loops_)) units.push_back({group});
  return units;
}

const std::string& Flows::endpoint_of(const OrderedUnit& request) const {
  const LoadEvidence& load = load_of(request);
  const bool has_step = request.step > 0 && request.step <= load.steps.size();
  return has_step ? load.steps[request.step - 1] : load.name;
}

std::string Flows::name_of(const OrderedUnit& unit) const {
  if (unit.is_job()) return "job of " + unit.node;
  if (unit.load > loads_.size()) return fmt::format("load {}", unit.load);
  const std::string& name = endpoint_of(unit);
  const auto has_name = [&](const LoadEvidence& one) {
    return one.name == name || std::ranges::count(one.steps, name) > 0;
  };
  if (is_recorded(unit) || std::ranges::count_if(loads_, has_name) == 1) return name;
  return fmt::format("{} (load {})", name, unit.load);
}

std::string Flows::name_in(const Scenario& scenario, const OrderedUnit& unit) const {
  if (!scenario.programs.recorded) return name_of(unit);
  const RecordedRequests& requests = scenario.programs.recorded->requests;
  const auto own = std::ranges::find(requests, unit.load, &RecordedRequest::number);
  return own == requests.end() ? name_of(unit) : own->name;
}

Order Flows::order_of(std::span<const OrderedUnit> requests, std::size_t uncompared) const {
  Order order{.longest_stop = longest_stop_, .late_work = late_work};
  std::ranges::copy(std::views::values(loops_), std::back_inserter(order.loops));
  for (std::size_t i = 0; i < requests.size(); ++i) {
    std::ranges::copy(units_of(requests[i]), std::back_inserter(order.units));
    if (i < uncompared) order.compared_from = order.units.size();
  }
  return order;
}

}  // namespace lockstep::directed
