#include "reports/assess/test_report.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

std::string_view when_of(const TestFinding& finding) {
  const auto type = std::ranges::find(risk_types, finding.id, &RiskType::id);
  return type == risk_types.end() ? finding.id : type->when;
}

}  // namespace

std::string_view name_of(TestStatus status) {
  switch (status) {
    case TestStatus::bug: return "bug";
    case TestStatus::risk: return "risk";
    case TestStatus::pass: return "pass";
    case TestStatus::unknown: break;
  }
  return "unknown";
}

bool is_open(const TestFinding& finding) {
  return finding.kind != FindingKind::note && !finding.accepted;
}

TestStatus status_of(const TestReport& report) {
  if (!report.findings.empty() && is_open(report.findings.front())) {
    return report.findings.front().kind == FindingKind::bug ? TestStatus::bug : TestStatus::risk;
  }
  return report.unknown.empty() ? TestStatus::pass : TestStatus::unknown;
}

std::string summary_of(const TestFinding& finding) {
  switch (finding.kind) {
    case FindingKind::bug: return finding.diagnosis.result;
    case FindingKind::risk: return fmt::format("unsafe if {}", when_of(finding));
    case FindingKind::note: break;
  }
  return fmt::format("two holders if {}; the resource protected the data", when_of(finding));
}

std::string summary_of(const TestReport& report) {
  switch (status_of(report)) {
    case TestStatus::bug: return summary_of(report.findings.front());
    case TestStatus::risk: return "no bug found, but " + summary_of(report.findings.front());
    case TestStatus::unknown: return report.unknown;
    case TestStatus::pass: break;
  }
  const auto accepted = std::ranges::count(report.findings, true, &TestFinding::accepted);
  const std::string runs = counted(report.runs, "run");
  if (accepted == 0) return "no bugs or risks found in " + runs;
  return fmt::format("no bugs found in {}; {} accepted", runs,
                     counted(static_cast<std::uint64_t>(accepted), "risk"));
}

std::string fix_of(const TestFinding& finding) {
  const Fix& fix = finding.diagnosis.fix;
  if (!fix.text.empty() || finding.kind == FindingKind::note) return fix.text;
  if (finding.kind == FindingKind::bug) {
    return "Lockstep knows no standard fix for this bug. Change the code that the cause names.";
  }
  return fmt::format("Lockstep knows no further fix. Prevent the cause, or add --accept {}.",
                     finding.id);
}

std::string scenario_file_of(const TestFinding& finding) {
  return fmt::format("finding.{}.toml", finding.id);
}

std::string timeline_file_of(const TestFinding& finding) {
  return fmt::format("finding.{}.html", finding.id);
}

}  // namespace lockstep::reports
