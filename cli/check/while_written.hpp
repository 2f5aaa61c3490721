#pragma once
// A history that is judged while it is written, up to its first violation.

#include "cli/check/input.hpp"

namespace lockstep {

/// Reads up to the first violation. What the model does not know is for the judgement to tell that
/// comes after this; what no process can do ends it at once.
Checked<CheckCase> follow_check(const CheckRequest& request, const Model& model,
                                const Terms& terms);

}  // namespace lockstep
