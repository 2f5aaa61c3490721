#pragma once
// What came of two holders at once, as the second half of a sentence.

#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// "its late write wiped out 2 updates of client-2". What `cause` has said already, the clause
/// before it, is not said again. `incident` may be null.
std::string effect_in_words(const Outcome& outcome, const Incident* incident,
                            std::string_view cause);

}  // namespace lockstep::reports
