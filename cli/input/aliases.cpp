#include "cli/input/aliases.hpp"

#include "engine/resolved_scenario.hpp"
#include "harness/search/default_faults.hpp"
#include "nemesis/fault_kind.hpp"

namespace lockstep {

std::string resolve_fault_alias(const std::string& name) {
  if (find_fault_kind(name) != nullptr) return name;
  return name == "default" ? std::string(default_faults_name) : name;
}

void resolve_aliases(ScenarioRequest& request) {
  for (std::string& fault : request.faults) fault = resolve_fault_alias(fault);
  Scenario named;
  named.lock = request.lock;
  named.workload = request.workload.value_or(named.workload);
  for (std::string& setting : request.settings) {
    const std::string name = setting.substr(0, setting.find('='));
    // Only this name also fits the other locks of the command.
    if (resolve_setting_alias(name, named) == "lease") setting.replace(0, name.size(), "lease");
  }
}

}  // namespace lockstep
