#pragma once
// The story of two holds that met: who held, what struck, who led, how the first's grant ended, and
// which accesses came too late.

#include <vector>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// The steps of two holds that met, in the order of time, and the last instant that they need.
struct ToldHolds {
  std::vector<StoryStep> steps;
  WorldTime to{};
};
ToldHolds steps_of(const Outcome& outcome, const Incident& incident, WorldTime violated_at,
                   const Source& decisive);
StoryStep fault_step(const Record& record, const FaultSpan& fault);

}  // namespace lockstep::reports
