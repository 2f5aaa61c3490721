#pragma once
// Chooses the main violation of a run that violated several properties. Explanations, shrinking and
// saved results all use this choice.

#include <string_view>

#include "core/outcome.hpp"

namespace lockstep {

/// Returns the property's verdict if it is violated, and null otherwise.
const Verdict* violation_of(const Outcome& outcome, std::string_view property);

/// Returns the main violation, or null if there is none. For a saved scenario, it is the first
/// violated property in Outcome::kept_for. Otherwise it is the earliest violation of a guaranteed
/// property, or the earliest of all if no guarantee is violated.
const Verdict* first_violation_of(const Outcome& outcome);

}  // namespace lockstep
