#include "harness/injection/long_holds.hpp"

#include <algorithm>
#include <cstdlib>

#include "core/fault_kinds.hpp"
#include "harness/run.hpp"

namespace lockstep::aim {

void outlast_lease(Scenario& scenario) {
  const Duration lease = lease_of(scenario);
  scenario.workload_settings.put("work_max", lease * 5 / 2);
  scenario.duration = lease * 8;
}

void set_clock_back_during_hold(Scenario& scenario) {
  outlast_lease(scenario);
  for (Fault& fault : scenario.faults) {
    if (fault.kind != FaultKindId::clock_jump || fault.when.step.empty()) continue;
    fault.targets = {"self"};
    fault.amount = -std::abs(fault.amount);
  }
}

void drift_clocks_during_hold(Scenario& scenario) {
  outlast_lease(scenario);
  scenario.workload_settings.put("work_min", lease_of(scenario));
  const std::vector<std::string> clients = node_names(scenario).clients;
  for (Fault& fault : scenario.faults) {
    if (fault.kind != FaultKindId::clock_drift) continue;
    const bool is_client = std::ranges::find(clients, fault.targets.front()) != clients.end();
    fault.amount = is_client ? -drift_allowed_ppb : drift_allowed_ppb;
  }
}

}  // namespace lockstep::aim
