#pragma once
// Explains why no client can acquire a lock that nobody uses: which grant remains at the service,
// what happened to its holder, and why the grant did not end.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

struct DeadlockCause {
  std::string cause{};             // a clause; empty if the record does not show the cause
  std::vector<StoryStep> steps{};  // steps that the verdict's witness omits
};

/// `verdict` must be a violated progress property.
DeadlockCause deadlock_cause_of(const Outcome& outcome, const Verdict& verdict);

/// Returns the time from the last acquisition or release to the end of the run.
Duration time_without_progress(const Record& record);

}  // namespace lockstep::reports
