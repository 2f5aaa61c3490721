#pragma once
// Finds waits that a story omits but that a reader needs to understand the picture.

#include <vector>

#include "core/record.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {

/// For each lease in `steps` that expired while its holder waited for a second lock, returns that
/// acquire call, and the pending acquire call of the second lock's holder.
std::vector<const Op*> waits_at_expiries(const Record& record, const std::vector<StoryStep>& steps);

/// Flags the grant that was out of turn, and adds a step for its acquire call.
void add_overtaking(const Record& record, std::vector<StoryStep>& steps);

}  // namespace lockstep::reports
