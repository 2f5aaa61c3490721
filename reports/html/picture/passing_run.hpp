#pragma once
// Selects the steps to show for a run without violations.

#include <vector>

#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {

/// Returns the first hold during which a fault occurred, its end, and the next client's hold.
/// Without such a fault it starts from the first hold. The steps have sources but no text.
std::vector<StoryStep> passing_run_steps(const Record& record);

}  // namespace lockstep::reports
