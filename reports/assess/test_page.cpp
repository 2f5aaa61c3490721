// The result of `lockstep test` as an HTML page, which links to the timeline of each finding.
#include "reports/assess/test_report.hpp"
#include "reports/html/template.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

TemplateData finding_section(const TestFinding& finding) {
  const Diagnosis& diagnosis = finding.diagnosis;
  std::vector<TemplateData> evidence;
  evidence.reserve(diagnosis.evidence.size());
  for (const StoryStep& step : diagnosis.evidence) {
    evidence.push_back({{"at", brief(step.at.time_since_epoch())},
                        {"node", step.who},
                        {"event", printable(step.text)},
                        {"mark", step.mark}});
  }
  return {{"id", finding.id},
          {"kind", finding.accepted ? "accepted risk" : name_of(finding.kind)},
          {"finding_summary", printable(summary_of(finding))},
          {"is_explained", finding.kind != FindingKind::note},
          {"is_open_risk", finding.kind == FindingKind::risk && is_open(finding)},
          {"cause", printable(diagnosis.cause)},
          {"fix", printable(fix_of(finding))},
          {"fix_command", diagnosis.fix.command},
          {"has_evidence", !evidence.empty()},
          {"evidence", evidence},
          {"timeline", timeline_file_of(finding)},
          {"scenario", scenario_file_of(finding)}};
}

std::string status_badge(TestStatus status) {
  switch (status) {
    case TestStatus::bug: return badge(Severity::harm, "BUG");
    case TestStatus::risk: return badge(Severity::warning, "RISK");
    case TestStatus::pass: return badge(Severity::fine, "PASS");
    case TestStatus::unknown: break;
  }
  return inconclusive_badge("UNKNOWN");
}

}  // namespace

std::string test_page(const TestReport& report) {
  std::vector<TemplateData> findings;
  findings.reserve(report.findings.size());
  for (const TestFinding& finding : report.findings) findings.push_back(finding_section(finding));
  const TestStatus status = status_of(report);
  return render_page(embedded::test_html, report.subject + ": test", PagePolicy::nothing,
                     {{"subject", report.subject},
                      {"runs", counted(report.runs, "run")},
                      {"status_html", status_badge(status)},
                      {"summary", printable(summary_of(report))},
                      {"remedy", status == TestStatus::unknown ? report.remedy : ""},
                      {"findings", findings},
                      {"coverage", coverage_text(report)},
                      {"tested", listed(report.tested)},
                      {"not_tested", listed(report.not_tested)},
                      {"warnings", report.warnings}});
}

}  // namespace lockstep::reports
