#pragma once
// The options and the building blocks of a result on the terminal.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "findings/test_report.hpp"

namespace lockstep::reports {

constexpr std::size_t max_brief_lines = 25;
/// The column in which the text after labels such as "Not tested" starts.
constexpr std::size_t field_indent = 12;

enum class Detail : std::uint8_t { headline, brief, full };

struct TextOptions {
  bool colour = false;
  Detail detail = Detail::full;
  std::optional<int> exit_code{};  // without it, the text does not discuss exit codes
  std::string reproduce{};         // a command that shows the failure again
  std::string report{};            // the path of the HTML report
  std::string evidence{};          // complete lines that follow those of the findings
};

/// "BUG", "RISK", "PASS" or "UNKNOWN", in color.
std::string answer_label(TestStatus status, bool colour);

/// All checks, grouped by what they observe.
std::string all_checks(const std::vector<CheckRow>& rows, bool colour);

std::string fact_lines(const std::vector<Fact>& facts, const TextOptions& options);

/// A "warning:" paragraph for each text. Brief output shows the first few.
std::string warning_lines(const std::vector<std::string>& warnings, const TextOptions& options);

/// The Reproduce and Report lines.
std::string reproduce_lines(const TextOptions& options);

/// Joins the blocks that are not empty, with a blank line between them.
std::string paragraphs(const std::vector<std::string>& blocks);
std::size_t count_lines(std::string_view text);

}  // namespace lockstep::reports
