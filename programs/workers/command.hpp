#pragma once
// Parses the command line of a worker or server, as the user types it.

#include <string>
#include <string_view>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::workers {

/// The names of the environment variables that programs inherit. To keep runs reproducible, these
/// are only the search paths for programs and libraries. Their values still matter: with other
/// values, a run of Java or Node.js has another digest.
std::vector<std::string> inherited_variables();

/// The program for a command. A script that is not executable is run by the interpreter for its
/// file extension. An empty `directory` is the current one.
programs::Program program_of(std::string_view command, const std::string& directory = {});

/// Whether an argument of Lockstep names a program rather than a scenario. It does if it is a
/// command with arguments, an ELF file, or a script with "#!" or a known extension.
bool names_program(const std::string& word, const std::string& directory = {});
/// The command for such an argument. A file name is escaped so that it stays one word.
std::string command_for(const std::string& word, const std::string& directory = {});

/// Puts the value of "NAME=value" before the one that the program has, for a list of paths or
/// options.
void prepend_to_variable(programs::Program& program, std::string variable);

/// What every program gets, also in a container image: "NAME=value".
std::vector<std::string> deterministic_variables();

}  // namespace lockstep::workers
