#pragma once
// Why two had a lock at once, in a clause for readers who never heard of the assumption that broke.
// It names what is particular to this run: who was paused or cut off, whose clock, which two keys.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// "client-1 was paused for 12 s and its lease of 10 s ran out": more follows, after ", so".
std::string cause_in_words(const Outcome& outcome, const Story& story, const Incident& incident);

}  // namespace lockstep::reports
