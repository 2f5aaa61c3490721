#pragma once
// Finds the directory whose programs a saved scenario runs: the checkout that contains the file.

#include <string>

#include "cli/support/complaint.hpp"
#include "cli/support/terminal.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Sets the directory of real programs. It tries the directories above the file, then the one that
/// the scenario names, and then the current one.
Checked<void> find_checkout(Scenario& scenario, const std::string& file);

/// The text of a scenario for a file in `directory`. Inside the checkout, it has a relative path.
std::string portable_scenario(Scenario scenario, const std::string& directory);

/// Leaves out the text of lockstep.toml, any part of which may be a secret. find_checkout reads it.
Scenario with_reference_to_file(Scenario scenario);

/// Says where the programs of a saved scenario run, unless that is the current directory.
void note_checkout(const Scenario& scenario, const std::string& target, Terminal& terminal);

}  // namespace lockstep
