#pragma once
// Gets the stacks that only a program itself can print, from further replays.

#include <string>

#include "core/outcome.hpp"
#include "harness/contained.hpp"

namespace lockstep {

/// Completes the elements of Outcome::stacks that belong to Node.js, with one replay.
void add_node_frames(Outcome& outcome, const Bounds& bounds);
/// The same for one request of a JVM or a Go program, from a replay that ends there.
void add_dumped_frames(Outcome& outcome, const WantedStack& request, const Bounds& bounds);

/// Sets Outcome::waiting_stacks to the client's threads, goroutines included, at the run's end.
void add_waiting_stacks(Outcome& outcome, const std::string& client, const Bounds& bounds);

}  // namespace lockstep
