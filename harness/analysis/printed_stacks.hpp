#pragma once
// Gets the stacks of Node.js and of the JVM. They must print them, so each needs a replay of its
// own.

#include "core/outcome.hpp"
#include "harness/contained.hpp"

namespace lockstep {

/// Adds the frames to those of Outcome::stacks whose runtime is Node.js.
void add_node_frames(Outcome& outcome, const Bounds& bounds);
/// Adds them for one event of a JVM, from a replay that ends there.
void add_jvm_frames(Outcome& outcome, std::size_t event, const Bounds& bounds);

}  // namespace lockstep
