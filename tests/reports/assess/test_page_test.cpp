#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/reports/assess/many_findings.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(TestPage, HasTheCauseTheCodeAndTheFixBeforeTheFaults) {
  const std::string page = test_page(report_with_findings(1));
  const std::string top = page.substr(0, page.find(R"(<h2 id="faults">)"));
  for (const char* part : {"Lost update", "views.py:10", "def confirm_order", "FOR UPDATE"})
    EXPECT_THAT(top, HasSubstr(part));
}

TEST(TestPage, BlamesNoFaultForABugThatNeedsNone) {
  TestReport report = report_with_findings(1);
  report.failures = {{"SIGTERM", {FindingKind::bug, "rule-1"}},
                     {"slow commits", {FindingKind::bug, "rule-1"}},
                     {"clock drift", {FindingKind::risk, "displaced-risk"}}};
  const std::string page = test_page(report);
  EXPECT_THAT(page, HasSubstr(">no fault<"));
  for (const char* fault : {"SIGTERM", "slow commits", "clock drift"})
    EXPECT_THAT(page, Not(HasSubstr(fault)));
}

TEST(TestPage, KeepsMarkupInStatementsAndSourceLinesAsText) {
  const TestReport report = report_with_findings(2);
  for (const std::string& page : {test_page(report), tests_page({report, report}, {"a", "b"})}) {
    EXPECT_THAT(page, Not(HasSubstr("<script>")));
    EXPECT_THAT(page, Not(HasSubstr("<b>orders")));
    EXPECT_THAT(page, HasSubstr("&lt;script&gt;"));
  }
}

}  // namespace
}  // namespace lockstep::reports
