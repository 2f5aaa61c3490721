#pragma once
// From a lockstep.toml, or from a program with several services, to a Scenario.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Whether the path is that of a deployment's file, or of a directory with a lockstep.toml.
bool names_deployment(const std::string& path);
/// `services` are added to those of the file.
Checked<Scenario> scenario_of_deployment(const std::string& path,
                                         const std::vector<std::string>& services);

/// Whether a program needs a deployment for these services: there are several, or one by its name.
bool needs_deployment(const std::vector<std::string>& services);
Checked<Scenario> deployment_of_program(const std::string& command,
                                        const std::vector<std::string>& services);

/// Checks that a saved deployment can run here. If its directory is gone, it moves to the nearest
/// one with a lockstep.toml, at or above `scenario_path` or else the current directory. A program
/// without such a file moves to the current directory.
Checked<void> locate_deployment(Scenario& scenario, const std::string& scenario_path);

}  // namespace lockstep
