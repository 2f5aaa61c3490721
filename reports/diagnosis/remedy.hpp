#pragma once
// What to change in code or settings so that a broken assumption breaks no more.

#include <string_view>

#include "reports/diagnosis/assumption.hpp"

namespace lockstep::reports {

/// Sentences for whoever has to mend it; nobody has tried them on this very run.
std::string_view remedy_for(Assumption assumption);

}  // namespace lockstep::reports
