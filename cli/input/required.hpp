#pragma once
// --require: the properties that decide the exit code, instead of the default ones.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "core/outcome.hpp"
#include "reports/text/answer.hpp"

namespace lockstep {

/// Checks the names, and removes repetitions.
Checked<std::vector<std::string>> required_properties(const std::vector<std::string>& names);

/// " --require a,b", or an empty string.
std::string require_flag(const std::vector<std::string>& required);

/// The exit code for an answer. Errors, divergence and interruption have their own codes.
ExitCode exit_code_of(reports::Answer answer, bool violation_expected);

/// Makes the diagnosis explain a required property, unless the run violates none of them.
void focus_on_required(Outcome& outcome, const std::vector<std::string>& required);

}  // namespace lockstep
