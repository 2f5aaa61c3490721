#pragma once
// How a new project finds Lockstep when the command does not stand in PATH: in the tree that it was
// built in, or in a folder of somebody's choice.

#include <string>
#include <vector>

namespace lockstep {

/// The commands to type before a project is configured; none where Lockstep is in PATH, from where
/// CMake's find_package finds it, too. `program` is the path of the command.
std::vector<std::string> steps_to_be_found(const std::string& program,
                                           const std::string& search_path);

/// Of the program that runs.
std::vector<std::string> steps_to_be_found();

}  // namespace lockstep
