#pragma once
// The renderings of a test's result.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "findings/test_report.hpp"
#include "formats/syntax/json_writer.hpp"
#include "reports/export/check_report.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {

/// "34 of 34 points, 7 kinds of fault, 212 of 212 trials"; empty for a model.
std::string coverage_text(const TestReport& report);
/// One for each status: "2 raced: POST /a, POST /b". Unless `is_full`, long lists are shortened.
std::vector<std::string> endpoint_lines(const Endpoints& endpoints, bool is_full);
/// "40 runs and 212 experiments".
std::string effort_text(const TestReport& report);

/// The gaps that forbid a pass, apart from the one in the summary.
std::vector<std::string> further_gaps_of(const TestReport& report, bool with_remedies);
/// The gaps that are only listed, as noun phrases.
std::vector<std::string> untested_parts_of(const TestReport& report);

/// The result in one line, without the status and the subject.
std::string summary_of(const TestReport& report);
std::string summary_of(const Finding& finding);
/// Empty for a bug whose cause implies no fix.
std::string fix_of(const Finding& finding);

/// The files of a finding in the output directory.
std::string scenario_file_of(const Finding& finding);
std::string timeline_file_of(const Finding& finding);
/// The start of the names of its logs.
std::string log_prefix_of(const Finding& finding);

std::string test_text(const TestReport& report, const TextOptions& options);
/// The fields "status", "summary", "findings", "unknown", "remedy" and "gaps" of the open object.
void write_result(JsonWriter& json, const TestReport& report);
std::string test_json(const TestReport& report);
/// Reads what test_json() wrote. Returns nothing for any other text.
std::optional<TestReport> read_test_json(std::string_view text);
std::string test_page(const TestReport& report);
/// The results of several targets, as a table and as one JSON object.
std::string tests_text(const std::vector<TestReport>& reports, const TextOptions& options);
std::string tests_json(const std::vector<TestReport>& reports);
/// The same table as a page. It links to the page of each target, in the directory with its index.
std::string tests_page(const std::vector<TestReport>& reports,
                       const std::vector<std::string>& directories);
/// One case for each finding, for JUnit, SARIF and Markdown.
CheckSuite test_suite(const TestReport& report);

}  // namespace lockstep::reports
