#pragma once
// Waits that a story leaves out, and without which its picture can't be understood.

#include <vector>

#include "core/record.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// Where a lease of these steps ran out while its holder waited for a second lock: that call, and
/// the one in which the second lock's holder waited in turn.
std::vector<const Op*> waits_at_expiries(const Record& record, const std::vector<StoryStep>& steps);

/// Marks the grant that came out of turn, and adds when its holder asked for it.
void add_overtaking(const Record& record, std::vector<StoryStep>& steps);

}  // namespace lockstep::reports
