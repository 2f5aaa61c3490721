#pragma once
// A server that grants a lock in place of another, which had granted it before: when it took over,
// and whom it does not know.

#include <optional>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// What came before that grant, which is one of the record's; none: the same server had made the
/// one before, or the members of a group make them together, and elect who leads.
std::optional<StoryStep> takeover_before(const Outcome& outcome, const ServiceEvent& grant);

}  // namespace lockstep::reports
