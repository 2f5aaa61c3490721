#pragma once
// One run as plain text, for pages. Its status is in a TestReport, which test_text() renders.

#include <string>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// The cause, the fix, all checks and the settings.
std::string run_details(const Outcome& outcome);

/// Only the cause and its evidence. Empty if nothing was violated.
std::string tell_story(const Outcome& outcome);

}  // namespace lockstep::reports
