#pragma once
// Formats a program's error in the same way for the terminal, pages and exports.

#include <string>

#include "core/outcome.hpp"

namespace lockstep {

/// "client-1 exited with code 1: No module named 'redis' (at 0.120 s, 39 times in all)".
std::string describe(const ProgramError& error);

}  // namespace lockstep
