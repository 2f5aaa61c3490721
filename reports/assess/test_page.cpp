// The result of `lockstep test` as an HTML page, which links to the timeline of each finding.
#include <algorithm>
#include <filesystem>

#include "core/sorting.hpp"
#include "reports/assess/margin_text.hpp"
#include "reports/assess/test_report.hpp"
#include "reports/html/evidence_diagram.hpp"
#include "reports/html/template.hpp"
#include "reports/wording/plain.hpp"
#include "reports/wording/plugin_flags.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string kind_badge(FindingKind kind, bool is_accepted) {
  if (kind == FindingKind::note) return badge(Severity::fine, "NOTE");
  if (kind == FindingKind::bug) return badge(Severity::harm, "BUG");
  return badge(Severity::warning, is_accepted ? "ACCEPTED RISK" : "RISK");
}

TemplateData finding_section(const TestFinding& finding, bool is_first) {
  const Diagnosis& diagnosis = finding.diagnosis;
  // The page's headline has the summary of a first finding that is open.
  const bool has_summary = !is_first || !is_open(finding);
  return {{"id", finding.id},
          {"kind_html", kind_badge(finding.kind, finding.accepted)},
          {"finding_summary", has_summary ? printable(summary_of(finding)) : ""},
          {"is_explained", finding.kind != FindingKind::note},
          {"is_open_risk", finding.kind == FindingKind::risk && is_open(finding) &&
                               finding.id != not_serializable_risk},
          {"margin", margin_text(finding)},
          {"acceptance", accept_option(finding)},
          {"cause", printable(diagnosis.cause)},
          {"fix", printable(fix_of(finding))},
          {"plugins", plugin_flags()},
          {"fix_command", diagnosis.fix.command},
          {"diagram_html", is_first ? evidence_diagram(diagnosis) : ""},
          // A single run cannot show that it matches no serial order.
          {"verb", finding.id == not_serializable_risk ? "test" : "explain"},
          {"timeline", timeline_file_of(finding)},
          {"scenario", scenario_file_of(finding)}};
}

/// One row for each fault that led to a failure, worst first.
std::vector<TemplateData> failure_rows(const TestReport& report) {
  std::vector<std::pair<std::string, FaultResult>> failures(report.failures.begin(),
                                                            report.failures.end());
  sort_stably_by(failures, [](const auto& one) { return one.second.kind; });
  std::vector<TemplateData> rows;
  for (const auto& [fault, result] : failures) {
    const auto finding = std::ranges::find(report.findings, result.id, &TestFinding::id);
    const bool is_listed = finding != report.findings.end();
    rows.push_back({{"fault", printable(fault)},
                    {"result_html", kind_badge(result.kind, is_listed && finding->accepted)},
                    {"id", result.id},
                    {"is_listed", is_listed},
                    {"what", !is_listed ? "explained once the bug is fixed"
                             : finding == report.findings.begin() && is_open(*finding)
                                 ? ""
                                 : printable(summary_of(*finding))}});
  }
  return rows;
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
  std::vector<TemplateData> findings;
  findings.reserve(report.findings.size());
  for (const TestFinding& finding : report.findings) {
    findings.push_back(finding_section(finding, findings.empty()));
  }
  std::vector<std::string> passed = report.tested;
  std::erase_if(passed, [&](const std::string& fault) { return report.failures.contains(fault); });
  const TestStatus status = status_of(report);
  const std::string title = printable(title_of(report));
  return render_page(embedded::test_html, title + ": test", PagePolicy::nothing,
                     {{"style", embedded::evidence_css},
                      {"subject", title},
                      {"runs", counted(report.runs, "run")},
                      {"status_html", status_badge(status)},
                      {"summary", printable(summary_of(report))},
                      {"remedy", status == TestStatus::unknown ? main_gap_of(report).remedy : ""},
                      {"failures", failure_rows(report)},
                      {"blocked", blocked_text(report)},
                      {"passed", listed(passed)},
                      {"passed_html", badge(Severity::fine, "NO FAILURE")},
                      {"not_tested", listed(untested_parts_of(report))},
                      {"not_tested_html", inconclusive_badge("NOT TESTED")},
                      {"findings", findings},
                      {"coverage", coverage_text(report)},
                      {"warnings", report.warnings}});
}

std::string tests_page(const std::vector<TestReport>& reports,
                       const std::vector<std::string>& directories) {
  std::vector<TemplateData> targets;
  for (std::size_t i = 0; i < reports.size(); ++i) {
    targets.push_back({{"subject", printable(reports[i].subject)},
                       {"directory", directories.at(i)},
                       {"status_html", status_badge(status_of(reports[i]))},
                       {"summary", printable(summary_of(reports[i]))}});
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
                     {{"heading", title},
                      {"targets", targets},
                      {"has_table", !rows.empty()},
                      {"headings", headings},
                      {"rows", rows},
                      {"legend", comparison_legend(reports)}});
}

}  // namespace lockstep::reports
