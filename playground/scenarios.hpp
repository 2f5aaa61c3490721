#pragma once
// Loads the built-in saved scenarios, and scenario files that the user opens.

#include <string>
#include <string_view>
#include <vector>

#include "core/scenario.hpp"
#include "formats/scenario/saved_scenario.hpp"

namespace lockstep::playground {

/// Parses and validates a scenario file, and fills in its defaults. An error has a text position.
FileResult<Scenario> load_scenario(std::string_view text);

struct SavedPair {
  std::string name;  // "write-after-pause"
  ScenarioAbout about;
  ScenarioFile broken;
  ScenarioFile fixed;
};
/// The built-in scenarios, sorted by name. Throws std::runtime_error with the file and position if
/// one is invalid.
const std::vector<SavedPair>& saved_pairs();

/// Loads a built-in scenario. "NAME-fixed" is the fixed version of "NAME".
FileResult<Scenario> load_saved_scenario(std::string_view name);

}  // namespace lockstep::playground
