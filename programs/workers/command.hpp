#pragma once
// A worker's or a server's command line, as a person types it.

#include <string>
#include <string_view>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::workers {

/// The words of "./worker.py --lease '10 s'": spaces part them but within quotes. An unclosed quote
/// is closed by the end.
std::vector<std::string> words_in(std::string_view command);

/// The names of what a program gets of our own environment: what programs and libraries are found
/// by, and nothing else, so that a run depends on little. On these it does depend: with other
/// values, Java and Node.js make a run with another digest.
std::vector<std::string> inherited_variables();

/// What to start for a command. A script that isn't marked as executable is given to the
/// interpreter of its kind.
programs::Program program_of(std::string_view command);

/// Whether a word of Lockstep's own command line names a program rather than a scenario's file: it
/// can be executed, begins as a script does, or ends in the way of one.
bool names_program(const std::string& word);
/// The command that such a word stands for. The name of a file stays one word, even with spaces.
std::string command_for(const std::string& word);

}  // namespace lockstep::workers
