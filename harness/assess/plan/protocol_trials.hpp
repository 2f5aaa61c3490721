#pragma once
// The trials for programs that implement a lock's protocol themselves: a fault for each kind of
// message, slow links, and a power loss of all nodes.

#include <vector>

#include "harness/assess/plan/program_storms.hpp"

namespace lockstep::assess {

/// The trials that a pass needs. There are none for plain workers.
std::vector<Trial> protocol_trials(const Outcome& observed, const ProgramStorms& storms,
                                   const FaultSelection& selection, Duration tolerated_delay);

}  // namespace lockstep::assess
