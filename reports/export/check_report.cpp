#include "reports/export/check_report.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>

#include "findings/diagnosis/code_excerpts.hpp"
#include "formats/wording/plain.hpp"
#include "reports/report.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_annotations = 10;

/// `printable` escapes control characters and invalid UTF-8. XML 1.0 also forbids U+FFFE and
/// U+FFFF.
std::string in_xml(const std::string& text) {
  std::string escaped;
  for (const char c : printable(text)) {
    switch (c) {
      case '&': escaped += "&amp;"; break;
      case '<': escaped += "&lt;"; break;
      case '>': escaped += "&gt;"; break;
      case '"': escaped += "&quot;"; break;
      default: escaped += c;
    }
    const bool is_fffe = escaped.ends_with("\xef\xbf\xbe");
    if (is_fffe || escaped.ends_with("\xef\xbf\xbf")) {
      escaped.replace(escaped.size() - 3, 3, is_fffe ? "\\ufffe" : "\\uffff");
    }
  }
  return escaped;
}

/// The escapes of GitHub's workflow commands; `property`: between "title=" and "::".
std::string in_command(const std::string& text, bool property) {
  std::string escaped;
  for (const char c : text) {
    const bool special = c == '%' || c == '\r' || c == '\n' || (property && (c == ':' || c == ','));
    escaped += special ? fmt::format("%{:02X}", static_cast<unsigned char>(c)) : std::string(1, c);
  }
  return escaped;
}

std::string seconds(Duration length) {
  const auto ms = length.count() / 1'000'000;
  return fmt::format("{}.{:03}", ms / 1000, ms % 1000);
}

std::size_t count_failed(const CheckSuite& suite) {
  return static_cast<std::size_t>(
      std::ranges::count_if(suite.cases, [](const auto& one) { return !one.failure.empty(); }));
}

std::size_t count_with(const CheckSuite& suite, CheckResult result) {
  return static_cast<std::size_t>(std::ranges::count_if(
      suite.cases, [result](const CheckCase& one) { return result_of(one) == result; }));
}

/// Why a case that does not fail the command is not a pass either.
std::string skipped_text(const CheckCase& one) {
  return one.undecided ? undecided_text(one) : one.remark;
}

std::vector<std::string> detail_lines(const CheckCase& one) {
  std::vector<std::string> lines;
  std::istringstream text(one.detail);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  return lines;
}

std::string junit_body(const CheckCase& one) {
  std::string body;
  for (const std::string& line : detail_lines(one))
    body += (body.empty() ? "" : "\n") + in_xml(line);
  for (std::size_t i = 0; i < one.steps.size(); ++i) {
    body += "\n  " + in_xml(one.steps[i]);
    if (i >= one.step_lines.size() || one.step_lines[i].file.empty()) continue;
    const SourceLine& code = one.step_lines[i];
    body += fmt::format("\n    at {}:{}", in_xml(code.file), code.line);
    if (!code.text.empty()) body += ": " + in_xml(code.text);
  }
  return body;
}

/// The attributes by which a CI server links a failed <testcase> to its code.
std::string junit_place(const CheckCase& one) {
  if (one.failure.empty() || one.file.empty()) return "";
  const std::string file = fmt::format(" file=\"{}\"", in_xml(one.file));
  return one.line > 0 ? file + fmt::format(" line=\"{}\"", one.line) : file;
}

/// The cause, the fix and the events of a failure, which are too long for a cell of the table.
std::string markdown_details(const CheckCase& one) {
  if (one.failure.empty() || one.steps.empty()) return "";
  std::string text = fmt::format("\n#### {}\n\n", in_markdown(one.name));
  for (const std::string& line : detail_lines(one)) text += in_markdown(line) + "\n\n";
  if (one.line > 0) text += fmt::format("At {}:{}\n\n", in_markdown(one.file), one.line);
  for (const std::string& step : one.steps) text += "1. " + in_markdown(step) + "\n";
  return text;
}

/// The child of a <testcase>; empty for a pass.
std::string junit_result(const CheckCase& one) {
  if (!one.failure.empty()) {
    return fmt::format("<failure message=\"{}\">{}</failure>", in_xml(one.failure),
                       junit_body(one));
  }
  if (one.is_error)
    return fmt::format("<error message=\"{}\">{}</error>", in_xml(one.remark), junit_body(one));
  if (result_of(one) == CheckResult::pass) return {};
  return fmt::format("<skipped message=\"{}\"/>", in_xml(skipped_text(one)));
}

std::string step_text(const StoryStep& step) {
  const std::string mark = step.mark.empty() ? "" : " (" + step.mark + ")";
  return fmt::format("{} s {}: {}{}", to_text(step.at), step.who, step.text, mark);
}

}  // namespace

void add_evidence(CheckCase& one, const Diagnosis& diagnosis) {
  for (const StoryStep& step : diagnosis.evidence) {
    one.steps.push_back(step_text(step));
    one.step_lines.push_back(step.detail.code);
  }
  // A library's file is not in the repository, so only the text can name it.
  for (const CodeExcerpt& excerpt : code_excerpts(diagnosis)) {
    if (!excerpt.line.is_installed || excerpt.step->detail.code_rank == 0) continue;
    one.detail += fmt::format("\nCode: {} at {}", excerpt.step->text, place_of(excerpt.line));
  }
  const SourceLine code = main_source_line(diagnosis);
  if (code.file.empty()) return;
  one.file = code.file;
  one.line = code.line;
}

CheckResult result_of(const CheckCase& one) {
  if (!one.failure.empty() || one.is_accepted) return CheckResult::fail;
  return one.undecided ? CheckResult::unknown : CheckResult::pass;
}

std::string undecided_text(const CheckCase& one) {
  return one.remark.empty() ? "inconclusive" : "inconclusive: " + one.remark;
}

std::string markdown_warnings(const std::vector<std::string>& warnings) {
  std::string text;
  for (const std::string& warning : warnings)
    text += "\n**Warning:** " + in_markdown(warning) + "\n";
  return text;
}

std::string junit_xml(const CheckSuite& suite) {
  const auto errors =
      static_cast<std::size_t>(std::ranges::count(suite.cases, true, &CheckCase::is_error));
  const std::size_t skipped =
      suite.cases.size() - count_with(suite, CheckResult::pass) - count_failed(suite) - errors;
  std::string xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  xml += fmt::format(
      "<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" skipped=\"{}\" errors=\"{}\">\n",
      in_xml(suite.name), suite.cases.size(), count_failed(suite), skipped, errors);
  xml +=
      fmt::format("  <properties>\n    <property name=\"seed\" value=\"{}\"/>\n  </properties>\n",
                  in_xml(suite.seed));
  for (const CheckCase& one : suite.cases) {
    xml += fmt::format("  <testcase name=\"{}\" classname=\"{}\" time=\"{}\"", in_xml(one.name),
                       in_xml(suite.name), seconds(one.wall));
    xml += junit_place(one);
    const std::string result = junit_result(one);
    xml += result.empty() ? "/>\n" : ">\n    " + result + "\n  </testcase>\n";
  }
  if (!suite.warnings.empty()) {
    xml += "  <system-err>";
    for (const std::string& warning : suite.warnings) xml += "warning: " + in_xml(warning) + "\n";
    xml += "</system-err>\n";
  }
  return xml + "</testsuite>\n";
}

std::string github_annotations(const CheckSuite& suite) {
  std::string text;
  std::size_t annotated = 0;
  for (const CheckCase& one : suite.cases) {
    if (one.failure.empty() || annotated == most_annotations) continue;
    ++annotated;
    text += "::error ";
    if (!one.file.empty()) text += fmt::format("file={},", in_command(one.file, true));
    if (one.line > 0) text += fmt::format("line={},", one.line);
    const std::string more = one.detail.empty() ? one.failure : one.failure + "\n" + one.detail;
    text += fmt::format("title={}::{}\n", in_command(suite.name + ": " + one.name, true),
                        in_command(more, false));
  }
  return text;
}

std::string step_summary(const CheckSuite& suite) {
  std::string text =
      fmt::format("### {}\n\n{} of {}, from seed {}\n\n| | check | |\n|---|---|---|\n",
                  in_markdown(suite.name), count_with(suite, CheckResult::pass),
                  counted(suite.cases.size(), "check") + " passed", suite.seed);
  for (const CheckCase& one : suite.cases) {
    const std::string_view mark = one.is_accepted ? "ACCEPTED" : label_of(result_of(one));
    std::string why = one.failure.empty() ? one.remark : one.failure;
    if (!one.failure.empty() && !one.detail.empty() && one.steps.empty()) why += ": " + one.detail;
    text += fmt::format("| {} | {} | {} |\n", mark, in_markdown(one.name), in_markdown(why));
  }
  for (const CheckCase& one : suite.cases) text += markdown_details(one);
  return text + markdown_warnings(suite.warnings) + "\n";
}

Report markdown() {
  return {.name = "markdown",
          .summary = "a summary for a pull request",
          .file_name = "summary.md",
          .on_request = true,
          .write_checks = step_summary};
}

Report junit() {
  return {.name = "junit",
          .summary = "JUnit XML for CI servers, with one test case per finding",
          .file_name = "junit.xml",
          .on_request = true,
          .write_checks = junit_xml};
}

}  // namespace lockstep::reports
