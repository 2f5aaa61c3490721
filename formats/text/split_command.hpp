#pragma once
// Reads a command line without running a shell.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// Splits a command such as "./worker.py --lease '10 s'" at spaces outside quotes. An unclosed
/// quote extends to the end.
std::vector<std::string> split_command(std::string_view command);

}  // namespace lockstep
