#pragma once
// The further races of a call against a program's timers. The first race at a point finds a timer,
// so a program without timers needs only that one.

#include <vector>

#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// For each attempt of the run that ended after a timer: the other orders with that timer, and the
/// search for the next one.
std::vector<Trial> further_timer_races(const Trial& trial, const TrialRun& run);

}  // namespace lockstep::assess
