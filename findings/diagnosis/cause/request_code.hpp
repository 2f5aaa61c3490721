#pragma once
// Picks the frames of a stack that chose a request, and leaves out those that only transmit it.

#include <string>

#include "findings/diagnosis/story.hpp"

namespace lockstep {

/// Sets the step's `code` and `stack`. `key` is one of Outcome::stacks, and `command` is the first
/// word of the request.
void add_code(const Outcome& outcome, std::size_t key, const std::string& command,
              StepDetail& detail);

/// The same for a thread that waits.
void add_code(const CallStack& waiting, StepDetail& detail);

}  // namespace lockstep
