#pragma once
// Explains in one clause why two clients held a lock at once. The clause names the facts of this
// run, such as the paused client or the wrong clock, instead of the broken assumption.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// Returns a clause without a period: "client-1 was paused for 12 s and its lease of 10 s ran out".
std::string describe_cause(const Outcome& outcome, const Story& story, const Incident& incident);

}  // namespace lockstep::reports
