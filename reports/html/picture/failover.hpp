#pragma once
// Detects a failover: a server grants a lock that a different server granted before.

#include <optional>

#include "core/outcome.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {

/// Returns a step for the failover before `grant`, which must be an element of the record. Returns
/// nothing if the same server made the previous grant, or if the service uses quorums or elections.
std::optional<StoryStep> failover_before(const Outcome& outcome, const ServiceEvent& grant);

}  // namespace lockstep::reports
