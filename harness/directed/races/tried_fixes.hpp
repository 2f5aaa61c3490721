#pragma once
// Applies the usual fixes of a race in experiments: a unique index, a lock over its window, and a
// stricter isolation level.

#include "core/experiment.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// `failed` must have an experiment. A change of the database gets a batch of its own from `fresh`.
TriedFixes try_fixes(const Outcome& failed, const RecordedFlows& recorded, Experiments& runs,
                     Experiments& fresh);

}  // namespace lockstep::directed
