#pragma once
// The recommended change to code or settings for each broken assumption.

#include <string_view>

#include "reports/diagnosis/assumption.hpp"

namespace lockstep::reports {

/// The advice is general. Lockstep has not verified it on the failing run.
std::string_view remedy_for(Assumption assumption);

}  // namespace lockstep::reports
