#pragma once
// Reads what only version 1 of the scenario file has. A file without a version may be of either.

#include "formats/scenario/toml.hpp"
#include "formats/syntax/toml.hpp"

namespace lockstep::scenario_file {

/// Gives the resource policy and the faults today's names.
void rename_values_of_version_1(toml::table& file);

/// Moves what [lock_settings] says about real programs into Scenario::programs.
FileResult<void> move_settings_of_version_1(ScenarioFile& file);

}  // namespace lockstep::scenario_file
