#pragma once
// The margins of `lockstep test` in words, in tables, and as entries of [accept].

#include <string>
#include <vector>

#include "reports/assess/test_renderers.hpp"
#include "reports/text/ansi_style.hpp"

namespace lockstep::reports {

/// "4.8 s" or "54%".
std::string size_text(const FaultScale& scale, std::int64_t size);
/// "safe up to a pause of 4.8 s"; empty unless the finding is a risk that is named after a fault.
std::string margin_text(const Finding& finding);
/// "blocked for 10 s after a crash"; empty if no run showed that.
std::string blocked_text(const TestReport& report);

/// A row for each fault that has a risk or a margin; empty if there is none.
std::string margin_table(const TestReport& report, const AnsiStyle& style);
/// A heading, the leases, and a row for each fault that fails or has a margin for any target. Each
/// target has a column, and the last one has the work if any margin states it. Empty without rows.
std::vector<std::vector<std::string>> comparison_rows(const std::vector<TestReport>& reports);
/// Says how to read those rows.
std::string comparison_legend(const std::vector<TestReport>& reports);
std::string margins_side_by_side(const std::vector<TestReport>& reports, const AnsiStyle& style);

/// What accepts the risk with most of its margin: a line for [accept], and a value for --accept.
std::string accept_entry(const Finding& finding);
std::string accept_option(const Finding& finding);

}  // namespace lockstep::reports
