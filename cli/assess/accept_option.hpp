#pragma once
// Reads --accept and the table [accept].

#include <string>
#include <vector>

#include "cli/input/project_file.hpp"
#include "engine/test/acceptance.hpp"

namespace lockstep {

Checked<void> accept_typed_risks(Acceptance& accepted, const std::vector<std::string>& words);
/// A margin from the command line wins over that of the file.
Checked<void> accept_risks_of_file(Acceptance& accepted, const ProjectFile& project);

}  // namespace lockstep
