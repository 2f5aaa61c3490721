#pragma once
// Finds when a run first broke its invariant. A run that ends earlier is identical up to its end,
// so a binary search over shorter runs finds that moment.

#include <functional>

#include "core/outcome.hpp"

namespace lockstep {

/// Sets Outcome::onset if an invariant failed. It needs at most 6 runs, and none if the failure
/// needs a fault of a client, because that fault marks the moment.
void find_onset(Outcome& outcome, const std::function<Outcome(const Scenario&)>& run);

}  // namespace lockstep
