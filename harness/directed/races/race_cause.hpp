#pragma once
// The read that a race makes stale. It tells which races are one finding, and what its report
// shows.

#include <vector>

#include "core/experiment.hpp"
#include "findings/race_facts.hpp"

namespace lockstep::directed {

/// Moves the table of that read to the front. If the race has added more rows to it than any serial
/// order, the difference says so, with the values that the read looked for.
void describe_by_lookup(Experiment& experiment, const Outcome& failed,
                        const std::vector<Outcome>& serial_runs);

/// Sets RaceFacts::cause and RaceFacts::lookup, if an experiment has found the race's window.
void add_cause(const Outcome& failed, RaceFacts& race);

}  // namespace lockstep::directed
