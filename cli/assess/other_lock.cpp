#include "cli/assess/other_lock.hpp"

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/input/aliases.hpp"

namespace lockstep {
namespace {

Scenario lock_and_workload_of(const ScenarioRequest& request) {
  Scenario scenario;
  scenario.lock = request.lock;
  scenario.workload = request.workload.value_or(scenario.workload);
  return scenario;
}

std::string parameter_set_by(const std::string& setting, const Scenario& scenario) {
  return resolve_setting_alias(setting.substr(0, setting.find('=')), scenario);
}

}  // namespace

ScenarioRequest with_setup_of(const ScenarioRequest& typed, ScenarioRequest other) {
  const Backend* const old_lock = find_backend(typed.lock);
  const Backend* const new_lock = find_backend(other.lock);
  if (old_lock == nullptr || new_lock == nullptr) return other;
  other.plugins = typed.plugins;
  other.workload = typed.workload;
  other.clients = typed.clients;
  other.duration = typed.duration;
  const Scenario before = lock_and_workload_of(typed);
  const Scenario after = lock_and_workload_of(other);
  const std::vector<std::string> own = other.settings;
  for (std::string setting : typed.settings) {
    // Locks have different names for their lease, but all accept this one.
    if (parameter_set_by(setting, before) == old_lock->lease)
      setting.replace(0, setting.find('='), "lease");
    const std::string name = parameter_set_by(setting, after);
    const auto sets_it = [&](const std::string& one) {
      return parameter_set_by(one, after) == name;
    };
    if (has_parameter(after, name) && std::ranges::none_of(own, sets_it))
      other.settings.push_back(std::move(setting));
  }
  return other;
}

}  // namespace lockstep
