#pragma once
// What keeps everybody from a lock that nobody uses: whose grant stays at the service, what became
// of its holder, and why nothing ended it.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

struct Blockade {
  std::string cause{};             // a clause; empty: the record does not say
  std::vector<StoryStep> steps{};  // what the verdict's witness leaves out, in words of their own
};

/// Of a violated verdict after which nobody gets on.
Blockade blockade_of(const Outcome& outcome, const Verdict& verdict);

/// Until the run's end, from when anybody last got a lock or was done with one.
Duration stood_still_for(const Record& record);

}  // namespace lockstep::reports
