#pragma once
// What there is to tell of a run in which nothing was violated.

#include <vector>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// The first hold that a fault met, what became of it, and the next holder; without faults the
/// first two holds. Their sources say what they tell, and they have no words.
std::vector<StoryStep> quiet_steps(const Record& record);

}  // namespace lockstep::reports
