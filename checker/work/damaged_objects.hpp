#pragma once
// Finds the tables and keys in which a run has damaged data.

#include <set>
#include <string>

#include "core/outcome.hpp"

namespace lockstep {

/// The names of what the failed invariant reads, or of what differs from the serial orders. It is
/// empty if the application uses none of that, as with a view.
std::set<std::string> damaged_objects(const Outcome& outcome);

}  // namespace lockstep
