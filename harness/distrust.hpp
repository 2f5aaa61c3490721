#pragma once
// Withdraws the passes of a run whose result may depend on something that is not simulated.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "env/guests.hpp"
#include "harness/run.hpp"

namespace lockstep {

/// Turns each pass into UNKNOWN with that explanation. Violations were observed, so they stay.
void withdraw_passes(Outcome& outcome, const std::string& explanation);

/// Repeats the run with `pauses` in place of the CPU time that its programs used. If a property
/// fails only then, the outcome becomes inconclusive. It does not fail, because a pause also stops
/// the program's other threads.
void check_dependence_on_cpu_time(Outcome& outcome, const std::vector<Fault>& pauses,
                                  RunOptions options);

/// Sets Outcome::gave_up, and returns true, if the real programs allow no pass. `undecided` is that
/// of Guests.
bool give_up_on_programs(Outcome& outcome, const std::string& undecided,
                         const Guests::Problems& problems);

}  // namespace lockstep
