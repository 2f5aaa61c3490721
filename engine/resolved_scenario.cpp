#include "engine/resolved_scenario.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "nemesis/fault_kind.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

bool declares(const auto* owner, std::string_view name) {
  return owner != nullptr && std::ranges::count(owner->parameters, name, &Parameter::name) > 0;
}

}  // namespace

bool has_parameter(const Scenario& scenario, const std::string& name) {
  return declares(find_backend(scenario.lock), name) ||
         declares(find_workload(scenario.workload), name);
}

std::string parameter_named(const std::string& name, const Scenario& scenario) {
  const Backend* lock = find_backend(scenario.lock);
  const bool is_role = name == "lease" && !has_parameter(scenario, name);
  return is_role && lock != nullptr && declares(lock, lock->lease) ? std::string(lock->lease)
                                                                   : name;
}

std::string current_setting(std::string stored, const std::string& lock) {
  const bool is_old =
      stored.substr(0, stored.find('=')) == "ttl" && !declares(find_backend(lock), "ttl");
  return is_old ? stored.replace(0, 3, "lease") : stored;
}

FileResult<Scenario> resolved_scenario(const ScenarioFile& file) {
  Scenario scenario = file.scenario;
  const Backend* backend = find_backend(scenario.lock);
  const Workload* workload = find_workload(scenario.workload);
  std::vector<RawSetting> lock_settings = file.lock_settings;
  for (RawSetting& setting : lock_settings) {
    const std::string name =
        parameter_named(current_setting(setting.name, scenario.lock), scenario);
    if (name != setting.name && std::ranges::count(lock_settings, name, &RawSetting::name) > 0) {
      return misread(setting.name_at,
                     fmt::format("{} and {} are the same setting", setting.name, name),
                     "remove one of them");
    }
    setting.name = name;
  }
  if (backend != nullptr) {
    auto settings =
        resolve_settings(lock_settings, backend->parameters, "the lock " + scenario.lock);
    if (!settings) return misread(settings.error());
    scenario.lock_settings = std::move(*settings);
  }
  if (workload != nullptr) {
    auto settings = resolve_settings(file.workload_settings, workload->parameters,
                                     "the workload " + scenario.workload);
    if (!settings) return misread(settings.error());
    scenario.workload_settings = std::move(*settings);
  }
  return scenario;
}

}  // namespace lockstep
