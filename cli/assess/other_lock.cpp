#include "cli/assess/other_lock.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/input/scenario_source.hpp"
#include "engine/resolved_scenario.hpp"

namespace lockstep {
namespace {

Scenario lock_and_workload_of(const ScenarioRequest& request) {
  Scenario scenario;
  scenario.lock = request.lock;
  scenario.workload = request.workload.value_or(scenario.workload);
  return scenario;
}

std::string parameter_set_by(const std::string& setting, const Scenario& scenario) {
  return parameter_named(setting.substr(0, setting.find('=')), scenario);
}

/// Gives `other` the workload, the clients, the duration and the settings of `typed`. It leaves out
/// the settings that its own lock does not have, and those that it sets itself. Nothing is added
/// unless both requests name a lock.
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

}  // namespace

std::string command_for_risk(const ScenarioRequest& typed, const std::string& risk,
                             const std::string& lock) {
  ScenarioRequest other;
  other.lock = lock;
  ScenarioRequest request = lock == typed.lock ? typed : with_setup_of(typed, other);
  request.resource.reset();  // The fix adds its own.
  request.faults = {risk};
  return "lockstep test" + words_of(request, true);
}

std::optional<OtherTest> test_of_correction(const ScenarioRequest& typed, const Defect& defect) {
  ScenarioRequest request;
  request.lock = defect.corrected;
  for (const auto& [name, value] : defect.settings)
    request.settings.push_back(fmt::format("{}={}", name, value));
  if (!defect.resource.empty()) request.resource = defect.resource;
  request = with_setup_of(typed, request);
  Checked<DrawOptions> options = drawing(request);
  if (!options) return std::nullopt;
  return OtherTest{std::move(*options), "lockstep test" + words_of(request, true)};
}

}  // namespace lockstep
