#pragma once
// Applies the usual fixes of a race in experiments: a unique index, a lock over its window, and a
// stricter isolation level.

#include "core/experiment.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// `failed` must have an experiment.
bool is_lock_over_window_enough(const Outcome& failed, const RecordedFlows& recorded,
                                Experiments& runs);

/// Adds an index or an isolation level that works to the fixes of the run's experiment, if it has
/// one. Each change of the database gets a batch of its own from `fresh`.
void try_changes_of_database(Outcome& failed, const RecordedFlows& recorded, Experiments& fresh);

}  // namespace lockstep::directed
