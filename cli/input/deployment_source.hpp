#pragma once
// From a lockstep.toml, or from a program with several services, to a Scenario.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// The path itself, or the lockstep.toml in it if it is a directory.
std::string deployment_file_named_by(const std::string& path);
/// Reads a file in any encoding that can be detected.
FileResult<std::string> read_deployment_text(const std::string& file);

/// Whether the path is that of a deployment's file, or of a directory with a lockstep.toml.
bool names_deployment(const std::string& path);
/// `services` are added to those of the file.
Checked<Scenario> scenario_of_deployment(const std::string& path,
                                         const std::vector<std::string>& services);

/// Whether a program needs a deployment for these services: there are several, or one by its name.
bool needs_deployment(const std::vector<std::string>& services);
Checked<Scenario> deployment_of_program(const std::string& command,
                                        const std::vector<std::string>& services,
                                        const std::string& directory);

/// Hides the secrets of real programs, and checks that a deployment can run in its directory.
Checked<void> check_deployment(Scenario& scenario, const std::string& scenario_path);

}  // namespace lockstep
