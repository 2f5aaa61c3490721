#pragma once
// The section of a run's page with the fix, the evidence and the faults that the failure needs.

#include <string>

#include "core/outcome.hpp"
#include "reports/html/picture/picture.hpp"

namespace lockstep::reports {

/// Returns HTML with client names colored as in `picture`, or an empty string if nothing was
/// violated.
std::string prevention(const Outcome& outcome, const Picture& picture, bool with_evidence = true);

}  // namespace lockstep::reports
