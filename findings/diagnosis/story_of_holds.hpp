#pragma once
// Builds the story of two overlapping holds: the acquisitions, faults and leader changes, the end
// of the first grant, and the stale accesses.

#include <vector>

#include "findings/diagnosis/blame.hpp"

namespace lockstep {

/// The steps, sorted by time, and the end of the time range that they cover.
struct IncidentSteps {
  std::vector<StoryStep> steps;
  WorldTime to{};
};
IncidentSteps steps_of(const Outcome& outcome, const Incident& incident, WorldTime violated_at,
                       const Source& decisive, const Blame& blame);

// Each of these describes one event of the record in a short line.
StoryStep belief_step(const Record& record, const Belief& belief);
StoryStep service_step(const Outcome& outcome, const ServiceEvent& event);
StoryStep access_step(const Record& record, const ResourceEvent& event);
StoryStep fault_step(const Outcome& outcome, const FaultSpan& fault);

}  // namespace lockstep
