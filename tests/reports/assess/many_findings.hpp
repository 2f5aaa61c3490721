#pragma once
// The result of a test with many findings, whose texts are long and have markup.

#include <fmt/core.h>

#include "reports/assess/test_renderers.hpp"

namespace lockstep::reports {

inline StoryStep request_step(const std::string& node, const std::string& request, int line) {
  const SourceLine code{.file = "shop/orders/views.py",
                        .line = line,
                        .function = "confirm_order",
                        .text = "if sold < seats:",
                        .surrounding = {"def confirm_order(request):", "    if sold < seats:",
                                        "        note = '<script>alert(1)</script>'"},
                        .first_surrounding = line - 1};
  return {.at = WorldTime(line * 1ms),
          .who = node,
          .text = request,
          .importance = Importance::essential,
          .detail = {.lane = node, .request = request, .code = code, .server = "db-1"}};
}

inline TestReport report_with_findings(int count) {
  TestReport report{.subject = "shop", .runs = 900};
  for (int i = 1; i <= count; ++i) {
    const std::string table = fmt::format("<b>orders_{}_{}", i, std::string(60, 'x'));
    Diagnosis diagnosis;
    diagnosis.result = fmt::format("the invariant \"rule {}\" failed", i);
    diagnosis.cause = "Lost update: app-2 read " + table + ", and app-1 changed it.";
    diagnosis.fix.text = "Read the row with SELECT ... FOR UPDATE.";
    diagnosis.needs_no_fault = true;
    diagnosis.steps = {request_step("app-2", "SELECT sold FROM " + table, 10 * i),
                       request_step("app-1", "UPDATE " + table + " SET sold = 1", 10 * i + 1),
                       request_step("app-2", "UPDATE " + table + " SET sold = 1", 10 * i + 2)};
    diagnosis.steps.back().mark = "lost update";
    diagnosis.evidence = diagnosis.steps;
    diagnosis.window = {diagnosis.steps.front(), diagnosis.steps.back()};
    report.findings.push_back(
        {.id = fmt::format("rule-{}", i), .kind = FindingKind::bug, .diagnosis = diagnosis});
  }
  return report;
}

}  // namespace lockstep::reports
