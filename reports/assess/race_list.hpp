#pragma once
// The races of an application on the terminal, as a list to work through.

#include <string>
#include <utility>
#include <vector>

#include "reports/assess/test_renderers.hpp"
#include "reports/text/ansi_style.hpp"

namespace lockstep::reports {

/// Labels with their texts: the deciding query, the further endpoints, and the consequences.
std::vector<std::pair<std::string, std::string>> facts_of_race(const Finding& finding);

/// Empty unless there are several open races, because the report explains the first one anyway.
std::string race_list(const TestReport& report, const AnsiStyle& style, bool has_all_causes);

}  // namespace lockstep::reports
