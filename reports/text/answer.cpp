#include "reports/text/answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "findings/diagnosis/question.hpp"
#include "formats/wording/plain.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t widest_property = 24;  // a longer name does not widen the other rows
constexpr std::size_t max_brief_warnings = 3;

std::string_view heading_of(Question question) {
  switch (question) {
    case Question::belief: return "Clients' view";
    case Question::service: return "Lock service";
    case Question::effect: return "Protected resource";
    case Question::progress: return "Progress";
    case Question::other: break;
  }
  return "Other checks";
}

std::string label_of_row(const CheckRow& row, bool colour) {
  const AnsiStyle style(colour);
  switch (row.result) {
    case CheckResult::pass: return style.green("PASS");
    case CheckResult::fail: return row.is_required ? style.red("FAIL") : style.yellow("FAIL");
    case CheckResult::unknown: return style.yellow("UNKNOWN");
    case CheckResult::metric: return "INFO";
    case CheckResult::not_tested: break;
  }
  return "-";
}

/// Aligns the columns of the rows that it formats.
class CheckTable {
 public:
  CheckTable(const std::vector<CheckRow>& rows, bool colour) : colour_(colour) {
    for (const CheckRow& row : rows) {
      label_width_ = std::max(label_width_, label_of_row(row, false).size());
      name_width_ =
          std::max(name_width_, std::min(columns(printable(row.property)), widest_property));
    }
  }

  std::string format(const CheckRow& row) const {
    const std::string gap(label_width_ - label_of_row(row, false).size(), ' ');
    const std::string start =
        fmt::format("  {}{}  {}", label_of_row(row, colour_), gap, printable(row.property));
    if (row.text.empty()) return start + "\n";
    return labelled(start, row.text, label_width_ + name_width_ + 6);
  }

 private:
  bool colour_;
  std::size_t label_width_ = 0;
  std::size_t name_width_ = 0;
};

}  // namespace

std::string answer_label(TestStatus status, bool colour) {
  const AnsiStyle style(colour);
  switch (status) {
    case TestStatus::bug: return style.red("BUG");
    case TestStatus::risk: return style.yellow("RISK");
    case TestStatus::pass: return style.green("PASS");
    case TestStatus::unknown: break;
  }
  return style.yellow("UNKNOWN");
}

std::string all_checks(const std::vector<CheckRow>& rows, bool colour) {
  const CheckTable table(rows, colour);
  std::vector<std::string> groups;
  for (const Question question : questions) {
    std::string group;
    for (const CheckRow& row : rows) {
      if (question_of(row.property) == question) group += table.format(row);
    }
    if (!group.empty())
      groups.push_back(AnsiStyle(colour).bold(heading_of(question)) + "\n" + group);
  }
  return paragraphs(groups);
}

std::string fact_lines(const std::vector<Fact>& facts, const TextOptions& options) {
  std::string out;
  for (const Fact& fact : facts) {
    if (fact.kind == Fact::Kind::detail && options.detail != Detail::full) continue;
    const auto line = fact.kind == Fact::Kind::command ? labelled_command : labelled;
    out += line(AnsiStyle(options.colour).bold(fact.label), fact.text, field_indent);
  }
  return out;
}

std::string warning_lines(const std::vector<std::string>& warnings, const TextOptions& options) {
  const std::size_t shown = options.detail == Detail::full
                                ? warnings.size()
                                : std::min(warnings.size(), max_brief_warnings);
  const std::string label = AnsiStyle(options.colour).yellow("warning:");
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) {
    out += fmt::format("{} {}\n", label, wrapped(printable(warnings[i]), 9, terminal_columns));
  }
  if (shown == warnings.size()) return out;
  return out + fmt::format("note: -v shows {}\n", counted(warnings.size() - shown, "more warning"));
}

std::string reproduce_lines(const TextOptions& options) {
  const AnsiStyle style(options.colour);
  constexpr std::size_t indent = 11;
  std::string out = labelled_command(style.bold("Reproduce"), options.reproduce, indent);
  if (options.report.empty()) return out;
  return out + fmt::format("{}     {}\n", style.bold("Report"), printable(options.report));
}

std::string paragraphs(const std::vector<std::string>& blocks) {
  std::string out;
  for (const std::string& block : blocks) {
    if (!block.empty()) out += (out.empty() ? "" : "\n") + block;
  }
  return out;
}

std::size_t count_lines(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

}  // namespace lockstep::reports
