#include "reports/text/answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "checker/property.hpp"
#include "findings/diagnosis/question.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

struct ViolationLabel {
  std::string_view property;
  std::string_view label;
};
constexpr ViolationLabel violation_labels[] = {
    {"belief-exclusion", "two holders"},
    {"service-exclusion", "lock granted twice"},
    {"effect-exclusion", "critical sections overlapped"},
    {"fenced-safety", "fencing failed"},
    {"token-order", "fencing tokens out of order"},
    {"linearizable", "history not linearizable"},
    {"release-rights", "lock changed by a non-owner"},
    {"invariants", "an invariant failed"},
    {"replicas-recover", "no recovery"},
    {"single-leader", "two leaders"},
    {"no-database-deadlock", "database deadlock"},
    {"servers-survive", "a server failed"},
    {"no-message-storm", "message storm"},
    {"deadlock-freedom", "lock stuck"},
    {"no-wait-cycle", "clients deadlocked"},
    {"no-livelock", "clients livelocked"},
    {"bounded-wait", "waiting client overtaken"},
    {"loss-detection", "lock loss not detected"},
    {"needless-loss", "lock given up too early"},
    {"recovery", "slow recovery"},
    {"no-lost-update", "updates lost"},
    {"job-once", "job not run exactly once"},
    {"no-overselling", "stock oversold"},
    {"money-conserved", "balances wrong"},
    {"no-torn-read", "torn reads"},
    {"no-starved-writer", "writer starved"},
    {"leader-per-term", "two leaders in one term"},
    {"deposed-leader", "old leader's write accepted"},
    {"permits-conserved", "permit count wrong"},
};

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

/// Returns nothing for a metric and for a check that was not tested.
std::optional<Answer> answer_of_row(const CheckRow& row) {
  switch (row.result) {
    case CheckResult::pass: return Answer::pass;
    case CheckResult::fail: return row.decides ? Answer::fail : Answer::warn;
    case CheckResult::unknown: return Answer::unknown;
    case CheckResult::not_tested:
    case CheckResult::metric: break;
  }
  return std::nullopt;
}

std::vector<std::string> properties_with(const std::vector<CheckRow>& rows, Answer answer) {
  std::vector<std::string> names;
  for (const CheckRow& row : rows) {
    if (answer_of_row(row) == answer) names.push_back(row.property);
  }
  return names;
}

std::string label_of_row(const CheckRow& row, bool colour) {
  if (const std::optional<Answer> answer = answer_of_row(row)) return answer_label(*answer, colour);
  return row.result == CheckResult::metric ? "INFO" : "-";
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

std::string require_help(const std::string& property, std::string_view only) {
  const std::string what =
      property == "no-lost-update" ? "on lost updates" : "if " + property + " fails";
  return labelled("", fmt::format("help: to fail {}{}, add --require {}", only, what, property), 0);
}

template <class Result>
std::string headline_with(Result result, std::string_view subject, std::string_view text,
                          const TextOptions& options) {
  const std::size_t indent = answer_label(result, false).size() + 2;
  std::string line = printable(fmt::format("{}: {}", subject, text));
  if (subject.empty() || indent + columns(line) > terminal_columns) line = printable(text);
  const std::string label = answer_label(result, options.colour);
  if (options.detail == Detail::headline) return fmt::format("{}  {}\n", label, line);
  return labelled(label, line, indent);
}

}  // namespace

std::string_view name_of(Answer answer) {
  constexpr std::array names{"pass", "warn", "fail", "unknown", "error"};
  return names.at(static_cast<std::size_t>(answer));
}

bool decides_exit_code(std::string_view property, bool by_default,
                       const std::vector<std::string>& required) {
  return required.empty() ? by_default : std::ranges::find(required, property) != required.end();
}

std::string violation_label(std::string_view property) {
  const auto* found = std::ranges::find(violation_labels, property, &ViolationLabel::property);
  return found == std::end(violation_labels) ? fmt::format("{} violated", property)
                                             : std::string(found->label);
}

std::string not_applicable_text(std::string_view property) {
  const Property* known = find_property(property);
  if (known == nullptr || known->needs.empty()) return "not tested";
  return fmt::format("not tested: it needs {}", known->needs);
}

std::string_view warning_suffix(const std::vector<std::string>& required) {
  return required.empty() ? " (not guaranteed)" : " (not required)";
}

std::string damage_in(const std::vector<CheckRow>& rows) {
  std::vector<std::string> violated;
  for (const CheckRow& row : rows) {
    if (row.result == CheckResult::fail) violated.push_back(row.property);
  }
  return worst_harm(violated);
}

std::string intact_data_text(const std::vector<CheckRow>& rows) {
  const std::string intact = worst_harm(properties_with(rows, Answer::pass));
  if (intact.empty() || !damage_in(rows).empty()) return "";
  return intact == "no-lost-update" ? "; no updates lost" : "; no data damaged";
}

Answer pass_or_warn(const std::vector<CheckRow>& rows, const std::vector<std::string>& required) {
  // With --require, the user has accepted other violations. Damaged data still deserves a warning.
  const bool warns =
      required.empty() ? !properties_with(rows, Answer::warn).empty() : !damage_in(rows).empty();
  return warns ? Answer::warn : Answer::pass;
}

std::string_view warning_reason(const std::vector<std::string>& required) {
  return required.empty() ? "; the lock does not claim to prevent that"
                          : "; the required checks passed";
}

std::string answer_label(Answer answer, bool colour) {
  const AnsiStyle style(colour);
  switch (answer) {
    case Answer::pass: return style.green("PASS");
    case Answer::warn: return style.yellow("WARN");
    case Answer::fail: return style.red("FAIL");
    case Answer::unknown: return style.yellow("UNKNOWN");
    case Answer::error: break;
  }
  return style.red("ERROR");
}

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

std::string headline(Answer answer, std::string_view subject, std::string_view text,
                     const TextOptions& options) {
  return headline_with(answer, subject, text, options);
}

std::string headline(TestStatus status, std::string_view subject, std::string_view text,
                     const TextOptions& options) {
  return headline_with(status, subject, text, options);
}

std::string failed_checks(const std::vector<CheckRow>& rows, bool colour, bool compact) {
  std::string out;
  std::vector<CheckRow> shown;
  for (const Answer answer : {Answer::fail, Answer::warn, Answer::unknown}) {
    if (compact) {
      out += labelled("  " + answer_label(answer, colour),
                      fmt::format("{}", fmt::join(properties_with(rows, answer), ", ")), 0);
      continue;
    }
    for (const CheckRow& row : rows) {
      if (answer_of_row(row) == answer) shown.push_back(row);
    }
  }
  const CheckTable table(shown, colour);
  for (const CheckRow& row : shown) out += table.format(row);
  return out;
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

std::string exit_code_help(Answer answer, const std::vector<CheckRow>& rows,
                           const std::vector<std::string>& required, const TextOptions& options) {
  if (!options.exit_code) return "";
  if (options.violation_expected) {
    return "note: with --expect violation, the exit code is 0 only if one was found\n";
  }
  if (!required.empty()) return "";
  const std::string damage = damage_in(rows);
  if (answer == Answer::warn) {
    return require_help(damage.empty() ? properties_with(rows, Answer::warn).front() : damage, "");
  }
  const std::string intact = worst_harm(properties_with(rows, Answer::pass));
  if (answer != Answer::fail || !damage.empty() || intact.empty()) return "";
  // The other violations, such as a stuck lock, are too serious to suggest ignoring them.
  if (severity_of(properties_with(rows, Answer::fail)) != Severity::warning) return "";
  return require_help(intact, "only ");
}

std::string status_line(Answer answer, const std::vector<CheckRow>& rows, std::string_view seeds,
                        const TextOptions& options) {
  const auto count = [&](Answer wanted) { return properties_with(rows, wanted).size(); };
  std::string counts;
  if (count(Answer::fail) > 0) counts += fmt::format("{} failed, ", count(Answer::fail));
  if (count(Answer::warn) > 0) counts += counted(count(Answer::warn), "warning") + ", ";
  if (count(Answer::unknown) > 0) counts += fmt::format("{} unknown, ", count(Answer::unknown));
  const std::string code = options.exit_code ? fmt::format(" (exit {})", *options.exit_code) : "";
  return fmt::format("{}{}: {}{} passed; {}\n", answer_label(answer, options.colour), code, counts,
                     count(Answer::pass), seeds);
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
