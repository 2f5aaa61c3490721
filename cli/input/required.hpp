#pragma once
// --require: the properties that decide the exit code, instead of the default ones.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

/// Checks the names, and removes repetitions.
Checked<std::vector<std::string>> required_properties(const std::vector<std::string>& names);

/// " --require a,b", or an empty string.
std::string require_flag(const std::vector<std::string>& required);

/// Suggests --require if a risk has damaged no data.
void add_require_hint(TestReport& report);

}  // namespace lockstep
