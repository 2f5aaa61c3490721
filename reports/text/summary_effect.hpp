#pragma once
// Describes the effect of a violation, as the second half of the summary sentence.

#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// Example: "its late write wiped out 2 updates of client-2". `cause` is the first half of the
/// sentence, and decides which clients must be named again. `incident` may be null.
std::string describe_effect(const Outcome& outcome, const Incident* incident,
                            std::string_view cause);

}  // namespace lockstep::reports
