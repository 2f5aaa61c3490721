#pragma once
// The title and the recommended change for each broken assumption.

#include <string_view>

#include "findings/diagnosis/assumption.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {

/// The fix for a stale holder that cannot know that it has lost the lock.
constexpr std::string_view fencing_fix =
    "Use a lock that issues fencing tokens, and make the resource reject old tokens.";

std::string_view title_for(Assumption assumption);

/// The advice is general. Lockstep has not verified it on the failing run.
std::string_view remedy_for(Assumption assumption);
FixKind fix_kind_for(Assumption assumption);

}  // namespace lockstep
