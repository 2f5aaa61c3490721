#pragma once
// Helps a new project find Lockstep if the executable is not in PATH, but in its build tree or in a
// custom directory.

#include <string>
#include <vector>

namespace lockstep {

/// The commands to run before configuring a project. Empty if Lockstep is in PATH, because CMake's
/// find_package then finds it, too. `program` is the path of the executable.
std::vector<std::string> setup_commands(const std::string& program, const std::string& search_path);

/// The same for the running executable and the current PATH.
std::vector<std::string> setup_commands();

}  // namespace lockstep
