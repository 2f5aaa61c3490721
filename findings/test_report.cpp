#include "findings/test_report.hpp"

#include <algorithm>

namespace lockstep {

CoverageCounts coverage_of(const TestReport& report) {
  CoverageCounts counts{.points = report.points.size()};
  for (const auto& [point, coverage] : report.points) {
    counts.covered_points += coverage.made >= coverage.planned ? 1 : 0;
    counts.trials += coverage.planned;
    counts.made_trials += coverage.made;
  }
  return counts;
}

Gap main_gap_of(const TestReport& report) {
  const auto gap = std::ranges::find_if(report.gaps, &Gap::forbids_pass);
  return gap == report.gaps.end() ? Gap() : *gap;
}

TestStatus status_of(const TestReport& report) {
  std::optional<FindingKind> worst;
  if (!report.findings.empty() && is_open(report.findings.front()))
    worst = report.findings.front().kind;
  return status_of(worst, report.gaps);
}

TestStatus status_of(const std::vector<TestReport>& reports) {
  for (const TestStatus status : {TestStatus::bug, TestStatus::risk, TestStatus::unknown}) {
    const auto has_it = [status](const TestReport& one) { return status_of(one) == status; };
    if (std::ranges::any_of(reports, has_it)) return status;
  }
  return TestStatus::pass;
}

}  // namespace lockstep
