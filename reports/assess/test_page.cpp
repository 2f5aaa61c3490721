// The result of a test or a sweep as an HTML page. It opens with the findings, most serious first.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

#include "core/sorting.hpp"
#include "findings/diagnosis/code_excerpts.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/plugin_flags.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/assess/margin_text.hpp"
#include "reports/assess/race_list.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/html/evidence_diagram.hpp"
#include "reports/html/picture/picture.hpp"
#include "reports/html/template.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string kind_badge(FindingKind kind, bool is_accepted) {
  if (kind == FindingKind::note) return badge(Severity::fine, "NOTE");
  if (kind == FindingKind::bug) return badge(Severity::harm, "BUG");
  return badge(Severity::warning, is_accepted ? "RISK (accepted)" : "RISK");
}

std::string test_style() {
  return fmt::format("{}{}{}", embedded::picture_css, embedded::evidence_css, embedded::test_css);
}

/// A built-in lock has the picture of a lesson, which also shows the server's state and the data.
std::optional<Picture> picture_of_model(const Finding& finding) {
  const Outcome& run = finding.run;
  if (run.stats.events == 0 || run.record.events || finding.diagnosis.has_lock_history)
    return std::nullopt;
  Picture picture(run, {.server_lanes = run.record.quorum > 1});
  return picture.empty() ? std::nullopt : std::optional(std::move(picture));
}

std::string finding_body(const Finding& finding, bool can_accept) {
  const Diagnosis& diagnosis = finding.diagnosis;
  const std::optional<Picture> picture = picture_of_model(finding);
  std::vector<TemplateData> facts;
  for (const auto& [label, text] : facts_of_race(finding))
    facts.push_back({{"label", label}, {"text", printable(text)}});
  return render_template(
      embedded::finding_html,
      {{"cause_html",
        picture ? picture->named(diagnosis.cause) : with_lane_colors(diagnosis, diagnosis.cause)},
       {"margin", margin_text(finding)},
       {"is_wide", picture.has_value()},
       {"code_html", code_and_data(diagnosis)},
       {"facts", facts},
       {"fix", printable(fix_of(finding))},
       {"fix_command", diagnosis.fix.command},
       {"picture_html",
        picture ? picture->html(escaped(name_of(finding)) + "-") : step_pictures(diagnosis)},
       {"timeline", timeline_file_of(finding)},
       // A single run cannot show that it matches no serial order.
       {"verb", finding.id == not_serializable_risk ? "test" : "replay"},
       {"scenario", scenario_file_of(finding)},
       {"plugins", plugin_flags()},
       {"is_open_risk", can_accept && finding.kind == FindingKind::risk && is_open(finding) &&
                            finding.id != not_serializable_risk},
       {"acceptance", accept_option(finding)}});
}

TemplateData finding_section(const Finding& finding, bool can_accept) {
  const std::vector<CodeExcerpt> code = code_excerpts(finding.diagnosis);
  const bool has_line = !code.empty() && !code.front().line.file.empty();
  const bool is_note = finding.kind == FindingKind::note;
  const std::string rank =
      finding.race && finding.kind == FindingKind::risk ? rank_text(finding.race->rank) + ": " : "";
  return {{"id", name_of(finding)},
          {"kind_html", kind_badge(finding.kind, finding.accepted)},
          {"sentence", printable(sentence_case(rank + summary_of(finding)))},
          {"place", has_line ? brief_text(file_and_line(code.front().line)) : ""},
          {"body_html", is_note ? "" : finding_body(finding, can_accept)}};
}

/// One row for each fault that led to a listed finding, worst first. A bug that needs no fault
/// would fail under every fault, so it has one row.
std::vector<TemplateData> failure_rows(const TestReport& report) {
  std::vector<std::pair<std::string, FaultResult>> failures(report.failures.begin(),
                                                            report.failures.end());
  sort_stably_by(failures, [](const auto& one) { return one.second.kind; });
  std::vector<TemplateData> rows;
  std::set<std::string> faultless;
  for (const auto& [fault, result] : failures) {
    const auto finding = std::ranges::find(report.findings, result.id, &Finding::id);
    if (finding == report.findings.end()) continue;
    const bool needs_no_fault =
        finding->kind == FindingKind::bug && finding->diagnosis.needs_no_fault;
    if (needs_no_fault && !faultless.insert(result.id).second) continue;
    rows.push_back({{"fault", needs_no_fault ? "no fault" : printable(fault)},
                    {"result_html", kind_badge(result.kind, finding->accepted)},
                    {"id", result.id},
                    {"margin", margin_text(*finding)}});
  }
  return rows;
}

std::vector<TemplateData> check_rows(const TestReport& report) {
  std::vector<TemplateData> rows;
  for (const CheckRow& row : report.checks) {
    const std::string label(label_of(row.result));
    const Severity failure = row.is_required ? severity_of({row.property}) : Severity::warning;
    rows.push_back({{"property", row.property},
                    {"result_html", row.result == CheckResult::pass   ? badge(Severity::fine, label)
                                    : row.result == CheckResult::fail ? badge(failure, label)
                                                                      : inconclusive_badge(label)},
                    {"text", printable(row.text)}});
  }
  return rows;
}

std::vector<TemplateData> fact_rows(const TestReport& report) {
  std::vector<TemplateData> rows;
  for (const Fact& fact : report.facts) {
    if (!fact.text.empty()) rows.push_back({{"label", fact.label}, {"text", printable(fact.text)}});
  }
  return rows;
}

std::string further_findings(std::size_t count) {
  return count == 0 ? "" : counted(count, "more finding");
}

std::string status_badge(TestStatus status) {
  if (status == TestStatus::unknown) return inconclusive_badge("UNKNOWN");
  if (status == TestStatus::pass) return badge(Severity::fine, "PASS");
  return kind_badge(status == TestStatus::bug ? FindingKind::bug : FindingKind::risk, false);
}

/// Every application's file has the same name, so its directory names it.
std::string title_of(const TestReport& report) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::weakly_canonical(report.file, error);
  return file.filename() == "lockstep.toml" ? file.parent_path().filename().string()
                                            : report.subject;
}

}  // namespace

std::string test_page(const TestReport& report) {
  const TestStatus status = status_of(report);
  const bool opens_with_finding = status == TestStatus::bug || status == TestStatus::risk;
  std::vector<TemplateData> first;
  std::vector<TemplateData> others;
  for (std::size_t i = 0; i < report.findings.size(); ++i) {
    (i == 0 && opens_with_finding ? first : others)
        .push_back(finding_section(report.findings[i], report.can_accept_risks));
  }
  std::vector<std::string> passed = report.tested;
  std::erase_if(passed, [&](const std::string& fault) { return report.failures.contains(fault); });
  const std::string title = printable(title_of(report));
  return render_page(
      embedded::test_html, title + ": " + report.verb, PagePolicy::nothing,
      {{"style", test_style()},
       {"subject", title},
       {"runs", effort_text(report)},
       {"status_html", status_badge(status)},
       {"summary", opens_with_finding ? "" : printable(sentence_case(summary_of(report)))},
       {"remedy", status == TestStatus::unknown ? main_gap_of(report).remedy : ""},
       {"first", first},
       {"more", opens_with_finding || others.empty() ? further_findings(others.size())
                                                     : counted(others.size(), "finding")},
       {"others", others},
       {"failures", failure_rows(report)},
       {"blocked", blocked_text(report)},
       {"passed", listed(passed)},
       {"passed_html", badge(Severity::fine, "PASS")},
       {"not_tested", listed(untested_parts_of(report))},
       {"not_tested_html", inconclusive_badge("UNKNOWN")},
       {"coverage", coverage_text(report)},
       {"open", further_gaps_of(report, true)},
       {"endpoints", endpoint_lines(report.endpoints, true)},
       {"is_test", report.verb == "test"},
       {"checks", check_rows(report)},
       {"facts", fact_rows(report)},
       {"warnings", report.warnings}});
}

std::string tests_page(const std::vector<TestReport>& reports,
                       const std::vector<std::string>& directories) {
  std::vector<TemplateData> targets;
  for (std::size_t i = 0; i < reports.size(); ++i) {
    const TestReport& report = reports[i];
    const bool has_finding = !report.findings.empty() && is_open(report.findings.front());
    const Finding first = has_finding ? report.findings.front() : Finding();
    targets.push_back({{"subject", printable(report.subject)},
                       {"directory", directories.at(i)},
                       {"status_html", status_badge(status_of(report))},
                       {"summary", printable(sentence_case(summary_of(report)))},
                       {"cause", printable(first.diagnosis.cause)},
                       {"code_html", code_and_data(first.diagnosis)},
                       {"fix", has_finding ? printable(fix_of(first)) : ""},
                       {"more", further_findings(has_finding ? report.findings.size() - 1 : 0)}});
  }
  std::vector<std::string> headings;
  std::vector<TemplateData> rows;
  for (const std::vector<std::string>& row : comparison_rows(reports)) {
    if (headings.empty()) {
      headings = row;
    } else {
      rows.push_back({{"label", row.front()}, {"cells", std::vector(row.begin() + 1, row.end())}});
    }
  }
  const std::string title = "Test of " + counted(reports.size(), "target");
  return render_page(embedded::tests_html, title, PagePolicy::nothing,
                     {{"style", test_style()},
                      {"heading", title},
                      {"targets", targets},
                      {"has_table", !rows.empty()},
                      {"headings", headings},
                      {"rows", rows},
                      {"legend", comparison_legend(reports)}});
}

}  // namespace lockstep::reports
