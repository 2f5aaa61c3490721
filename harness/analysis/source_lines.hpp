#pragma once
// Finds the lines of code that sent the statements of the evidence.

#include "core/outcome.hpp"
#include "harness/contained.hpp"

namespace lockstep {

/// Repeats the run and reads the senders' stacks from outside. Outcome::stacks gets frames only if
/// that run has the same digest. Files below the current directory get relative paths.
void find_source_lines(Outcome& outcome, const Bounds& bounds = {});

}  // namespace lockstep
