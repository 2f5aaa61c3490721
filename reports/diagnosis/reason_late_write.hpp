#pragma once
// Why the lock's own store took a write that was too late.

#include <optional>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// None where it took none, or effects are not in the lock's own store.
std::optional<Reason> let_in_again(const Outcome& outcome);

}  // namespace lockstep::reports
