#pragma once
// Measures the margin of a risk by repeating its runs with a smaller fault.

#include <functional>
#include <optional>

#include "findings/margin.hpp"
#include "harness/assess/plan/plan.hpp"

namespace lockstep::assess {

/// `failing` is the finding's run. `relied_on` is a size that must be decided exactly, or zero.
/// Returns nothing if no run has a fault of this scale, or if runs without a result hide the
/// margin.
std::optional<Margin> measure_margin(const FaultScale& scale, const Scenario& failing,
                                     const Plan& plan, std::int64_t relied_on,
                                     const std::function<Outcome(const Scenario&)>& run);

}  // namespace lockstep::assess
