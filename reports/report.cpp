// The reports by name.
#include "reports/report.hpp"

#include "reports/assess/test_renderers.hpp"

namespace lockstep {

std::string written(const Report& report, const Outcome& outcome, const TestReport& result) {
  if (report.write_checks != nullptr) return report.write_checks(reports::test_suite(result));
  return report.write != nullptr ? report.write(outcome) : report.write_result(outcome, result);
}

const std::vector<Report>& all_reports() {
  static const std::vector<Report> all = {
#define LOCKSTEP_CALL(name) reports::name(),
      LOCKSTEP_REPORTS(LOCKSTEP_CALL)
#undef LOCKSTEP_CALL
  };
  return all;
}

const Report* find_report(std::string_view name) {
  for (const Report& report : all_reports()) {
    if (report.name == name) return &report;
  }
  return nullptr;
}

}  // namespace lockstep
