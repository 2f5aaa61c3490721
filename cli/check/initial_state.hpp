#pragma once
// --initial: what was so when the recording began.

#include <string>

#include "cli/check/input.hpp"

namespace lockstep {

/// Puts what --initial says before the history: a value of registers, or who held a lock. Of
/// "unknown" registers begin with whatever explains their history, if anything does.
Checked<void> settle_beginning(CheckCase& checked, const Terms& terms);

/// What to try where a violation may come from what was so before the recording; else nothing.
std::string hint_of_beginning(const CheckCase& checked, const Judgement& judgement);

}  // namespace lockstep
