#pragma once
// Implements --initial: the state at the start of the recording.

#include <string>

#include "cli/check/input.hpp"

namespace lockstep {

/// Prepends the initial state to the history: the registers' value, or a lock's holder. With
/// "unknown", each register starts with a value that explains its history, if there is one.
Checked<void> apply_initial_state(CheckCase& checked, const Terms& terms);

/// Suggests --initial if the state before the recording may explain a violation. Otherwise empty.
std::string initial_state_hint(const CheckCase& checked, const Judgement& judgement);

}  // namespace lockstep
