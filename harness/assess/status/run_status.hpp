#pragma once
// The status of one saved run, in the words of `lockstep test`.

#include <optional>

#include "core/outcome.hpp"
#include "findings/gap.hpp"

namespace lockstep::assess {

/// For a run of a built-in lock or a plugin that violated a property. Returns nothing for real
/// programs, whose type of lock only a whole test can observe.
std::optional<TestStatus> status_of_model_run(const Outcome& outcome);

}  // namespace lockstep::assess
