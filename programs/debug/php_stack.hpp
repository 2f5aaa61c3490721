#pragma once
// Reads the stack of a PHP script from its interpreter's memory. No distribution has a tool for it.

#include <vector>

#include "core/source_line.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// Innermost first. A thread-safe build, or one with another layout, gives none.
std::vector<SourceLine> frames_of_php(const Thread& thread);

}  // namespace lockstep::programs
