#pragma once
// Matches the settings of a scenario file with the parameters of its lock and its workload.

#include <string>

#include "core/scenario.hpp"
#include "formats/scenario/toml.hpp"

namespace lockstep {

/// Whether the scenario's lock or workload has a setting with exactly this name.
bool has_parameter(const Scenario& scenario, const std::string& name);

/// Returns "lease" for "ttl" if the scenario's lock has a lease.
std::string resolve_setting_alias(const std::string& name, const Scenario& scenario);

/// The file's scenario with its settings. The programs and files that it names need not exist.
FileResult<Scenario> resolved_scenario(const ScenarioFile& file);

}  // namespace lockstep
