#include "cli/input/aliases.hpp"

#include <algorithm>

#include "backends/backend.hpp"
#include "harness/search/default_faults.hpp"
#include "nemesis/fault_kind.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

bool declares(const auto* owner, std::string_view name) {
  return owner != nullptr && std::ranges::count(owner->parameters, name, &Parameter::name) > 0;
}

}  // namespace

std::string resolve_fault_alias(const std::string& name) {
  if (find_fault_kind(name) != nullptr) return name;
  return name == "default" ? std::string(default_faults_name) : name;
}

bool has_parameter(const Scenario& scenario, const std::string& name) {
  return declares(find_backend(scenario.lock), name) ||
         declares(find_workload(scenario.workload), name);
}

std::string resolve_setting_alias(const std::string& name, const Scenario& scenario) {
  const Backend* lock = find_backend(scenario.lock);
  if (has_parameter(scenario, name) || lock == nullptr || (name != "ttl" && name != "lease"))
    return name;
  if (declares(lock, "lease")) return "lease";
  return declares(lock, lock->lease) ? std::string(lock->lease) : name;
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
