// The functions of core/scenario.hpp that concern real programs.
#include <algorithm>

#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"

namespace lockstep {

const Order& order_in(const Scenario& scenario) {
  static const Order none;
  return is_directed(scenario) ? *scenario.programs.order : none;
}

Scenario with_order(Scenario scenario, Order order) {
  if (!order.has_stop() || order.stopped >= order.units.size()) {
    order.stop = {};
    order.stopped = order.rivals = 0;
  } else {
    order.rivals = std::min(order.rivals, order.units.size() - order.stopped - 1);
  }
  if (order.rivals == 0 || order.rival_stop.name.empty()) order.rival_stop = {};
  if (order.compared_from > order.units.size()) order.compared_from = 0;
  const auto round = [](Duration& length) { length = length / 1ms * 1ms; };
  for (Duration* length : {&order.longest_stop, &order.gap, &order.rival_lead, &order.delay})
    round(*length);
  if (order.late_work) round(*order.late_work);
  scenario.programs.order = std::move(order);
  return scenario;
}

Duration length_of_faults_at_stop(const Scenario& scenario) {
  Duration length{};
  for (const Fault& fault : scenario.faults) {
    if (fault.when.step != stop_step) continue;
    // A message is delayed by at least half of the amount.
    length = std::max(length, fault.kind == FaultKindId::message_delay ? Duration(fault.amount) / 2
                                                                       : fault.lasts);
  }
  return length;
}

bool has_idle_pause(const Scenario& scenario) {
  return std::ranges::count(scenario.faults, all_idle_detail, &Fault::detail) > 0;
}

}  // namespace lockstep
