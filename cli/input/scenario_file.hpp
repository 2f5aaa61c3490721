#pragma once
// Loads a scenario file or a saved run, and checks it.

#include <string>
#include <string_view>

#include "cli/support/complaint.hpp"
#include "formats/scenario/toml.hpp"

namespace lockstep {

/// What was read from a file, checked against the tables and with all defaults filled in; errors
/// point into its content.
Checked<Scenario> checked_scenario(const std::string& path, std::string_view content,
                                   const ScenarioFile& file);
/// The same for a file that is still to be read.
Checked<Scenario> load_scenario(const std::string& path);
/// The same of a text that stands elsewhere; `name` says where, for messages.
Checked<Scenario> scenario_in(const std::string& text, const std::string& name);

/// A saved run: a folder with scenario.toml, or such a file itself.
struct SavedRun {
  std::string folder;  // "" for a file in the current folder
  std::string scenario_path;
  Scenario scenario;
};
Checked<SavedRun> load_run(const std::string& run);

}  // namespace lockstep
