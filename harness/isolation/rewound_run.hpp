#pragma once
// Many runs of a plug-in in one process, each from the same memory.

#include <optional>

#include "harness/contained.hpp"

namespace lockstep {

/// What contained_run() would give, at a fraction of its cost. None: this run must be made in a
/// process of its own, because the plug-in's code might reach more than its memory, or did
/// something in this run that has to be looked at. What was done in the attempt is undone.
std::optional<Outcome> rewound_run(const Scenario& scenario, const Bounds& bounds,
                                   const RunOptions& options);

}  // namespace lockstep
