#pragma once
// Implements --follow: checks a history while it is written, up to its first violation.

#include "cli/check/input.hpp"

namespace lockstep {

/// Reads up to the first violation. An impossible sequence of calls is an error at once. An
/// operation that the model does not know is left for the final check to report.
Checked<CheckCase> follow_check(const CheckRequest& request, const Model& model,
                                const Terms& terms);

}  // namespace lockstep
