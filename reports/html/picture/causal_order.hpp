#pragma once
// Orders steps that have the same time.

#include <vector>

#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {

/// Sorts by time, and puts an acquisition before the faults that it triggered.
void sort_causally(const Outcome& outcome, std::vector<StoryStep>& steps);

}  // namespace lockstep::reports
