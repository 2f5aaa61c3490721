#pragma once
// Matches the settings of a scenario file with the parameters of its lock and its workload.

#include <string>

#include "core/scenario.hpp"
#include "formats/scenario/toml.hpp"

namespace lockstep {

/// Whether the scenario's lock or workload has a setting with exactly this name.
bool has_parameter(const Scenario& scenario, const std::string& name);

/// "lease" names the lease of every lock, also if the lock calls it a session. Any other name is
/// returned as it is.
std::string parameter_named(const std::string& name, const Scenario& scenario);
/// A stored file may call the lease "ttl". `stored` is a name, or NAME=VALUE.
std::string current_setting(std::string stored, const std::string& lock);

/// The file's scenario with its settings. The programs and files that it names need not exist.
FileResult<Scenario> resolved_scenario(const ScenarioFile& file);

}  // namespace lockstep
