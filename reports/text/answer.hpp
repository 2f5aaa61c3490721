#pragma once
// The parts that the terminal output of run, sweep and demo has in common. The result comes first,
// and the last line repeats it with the exit code.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check_result.hpp"
#include "findings/gap.hpp"

namespace lockstep::reports {

constexpr std::size_t max_brief_lines = 25;
/// The column in which the text after labels such as "Not tested" starts.
constexpr std::size_t field_indent = 12;

enum class Answer : std::uint8_t {
  pass,
  warn,     // a property was violated that does not decide the exit code
  fail,     // a property was violated that does
  unknown,  // too little was observed
  error     // the code of a lock, or of Lockstep, crashed
};

/// "pass", "warn" and so on.
std::string_view name_of(Answer answer);

enum class Detail : std::uint8_t { headline, brief, full };

struct TextOptions {
  bool colour = false;
  Detail detail = Detail::full;
  std::optional<int> exit_code{};   // without it, the text does not discuss exit codes
  bool violation_expected = false;  // --expect violation
  std::string reproduce{};          // a command that shows the failure again
  std::string report{};             // the path of the HTML report
};

/// The result of one property, in a run or in a sweep.
struct CheckRow {
  std::string property;
  CheckResult result{};
  bool decides = true;  // it decides the exit code
  std::string text{};
};

/// The properties of --require decide the exit code. If there are none, those do that the lock
/// guarantees or that are about the data, for which `by_default` is true.
bool decides_exit_code(std::string_view property, bool by_default,
                       const std::vector<std::string>& required);

/// "two holders", "updates lost": a violation of `property` in a few words.
std::string violation_label(std::string_view property);

/// The explanation for a required property that does not apply to the scenario.
std::string not_applicable_text(std::string_view property);

/// " (not guaranteed)" or " (not required)", for a violation that does not decide the exit code.
std::string_view warning_suffix(const std::vector<std::string>& required);

/// The worst violated property that means damaged data, or an empty string.
std::string damage_in(const std::vector<CheckRow>& rows);

/// "; no updates lost" or "; no data damaged" if the checks show that, and otherwise nothing.
std::string intact_data_text(const std::vector<CheckRow>& rows);

/// Distinguishes WARN from PASS if no deciding property failed or was inconclusive.
Answer pass_or_warn(const std::vector<CheckRow>& rows, const std::vector<std::string>& required);

/// The end of a WARN headline, which says why the violation does not fail the command.
std::string_view warning_reason(const std::vector<std::string>& required);

/// "PASS", "WARN" and so on, in color.
std::string answer_label(Answer answer, bool colour);

/// "BUG", "RISK", "PASS" or "UNKNOWN", in color.
std::string answer_label(TestStatus status, bool colour);

/// "FAIL  redlock: text". The subject is left out if the line would be too long with it.
std::string headline(Answer answer, std::string_view subject, std::string_view text,
                     const TextOptions& options);
std::string headline(TestStatus status, std::string_view subject, std::string_view text,
                     const TextOptions& options);

/// The checks that failed or were inconclusive. A compact table only lists their names.
std::string failed_checks(const std::vector<CheckRow>& rows, bool colour, bool compact);
/// All checks, grouped by what they observe.
std::string all_checks(const std::vector<CheckRow>& rows, bool colour);

/// A "warning:" paragraph for each text. Brief output shows the first few.
std::string warning_lines(const std::vector<std::string>& warnings, const TextOptions& options);

/// The Reproduce and Report lines.
std::string reproduce_lines(const TextOptions& options);

/// Explains an exit code that users do not expect. Empty for other exit codes.
std::string exit_code_help(Answer answer, const std::vector<CheckRow>& rows,
                           const std::vector<std::string>& required, const TextOptions& options);

/// "FAIL (exit 1): 1 failed, 2 warnings, 5 passed; seed 1".
std::string status_line(Answer answer, const std::vector<CheckRow>& rows, std::string_view seeds,
                        const TextOptions& options);

/// Joins the blocks that are not empty, with a blank line between them.
std::string paragraphs(const std::vector<std::string>& blocks);
std::size_t count_lines(std::string_view text);

}  // namespace lockstep::reports
