#pragma once
// What a run did not test, so that silence is not taken for safety.

#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep {

/// One sentence for each reason to doubt a run in which nothing went wrong.
/// `quote_gave_up` is false for a caller that has already shown Outcome::gave_up.
std::vector<std::string> warnings(const Outcome& outcome, bool quote_gave_up = true);

/// Those of the warnings that are about real programs. They matter even if there is a violation.
std::vector<std::string> program_warnings(const Outcome& outcome);

/// `fault` is an index into the faults of the run's scenario.
bool was_injected(const Outcome& outcome, std::size_t fault);
std::string why_never_injected(const Outcome& outcome, const Fault& fault);

constexpr std::string_view uncontended_warning =
    "no two clients or threads reported using the same lock: contention was not tested";

}  // namespace lockstep
