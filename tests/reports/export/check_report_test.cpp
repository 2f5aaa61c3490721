#include "reports/export/check_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/assess/test_renderers.hpp"

namespace lockstep::reports {
namespace {

CheckSuite suite() {
  CheckSuite suite{"sweep <lock>", "7", {}};
  suite.cases.push_back({"good"});
  suite.cases.push_back(
      {"bad: 100%, sure", "broken \"twice\" & again", "lockstep run x", "a,b.json"});
  suite.cases.push_back({"open"});
  suite.cases.back().undecided = true;
  return suite;
}

TEST(CheckReport, JUnitIsWellFormed) {
  const std::string xml = junit_xml(suite());
  EXPECT_THAT(xml, testing::HasSubstr("<testsuite name=\"sweep &lt;lock&gt;\" tests=\"3\" "
                                      "failures=\"1\" skipped=\"1\" errors=\"0\">"));
  EXPECT_THAT(xml, testing::HasSubstr("message=\"broken &quot;twice&quot; &amp; again\""));
  EXPECT_THAT(xml, testing::HasSubstr("<property name=\"seed\" value=\"7\"/>"));
}

TEST(CheckReport, AJUnitFailurePointsToItsSourceLines) {
  Diagnosis diagnosis;
  StoryStep& step = diagnosis.evidence.emplace_back();
  step.mark = "lost update";
  step.detail.code = {.file = "shop.py", .line = 20, .text = "if sold < seats:"};
  CheckCase one{"bad", "broken"};
  add_evidence(one, diagnosis);
  EXPECT_THAT(junit_xml({"s", "1", {one}}),
              testing::AllOf(testing::HasSubstr(R"( file="shop.py" line="20">)"),
                             testing::HasSubstr("at shop.py:20: if sold &lt; seats:")));
}

TEST(CheckReport, ALibrarysRequestIsReportedAtItsCallerAndNamesBoth) {
  Diagnosis diagnosis;
  StoryStep& step = diagnosis.steps.emplace_back(StoryStep{.who = "client-1", .text = "DEL job"});
  step.detail.code_rank = 1;
  step.detail.code = {.file = "job.py", .line = 7};
  step.detail.stack = {
      {.file = "/x/site-packages/mutex.py", .line = 2, .function = "reset", .is_installed = true},
      step.detail.code};
  CheckCase one{"bad", "broken"};
  add_evidence(one, diagnosis);
  EXPECT_THAT(github_annotations({"s", "1", {one}}),
              testing::AllOf(testing::HasSubstr("file=job.py,line=7"),
                             testing::HasSubstr("DEL job at mutex.py:2, in reset")));
}

TEST(CheckReport, JUnitEscapesCharactersThatXmlForbids) {
  const CheckSuite odd{"s", "1", {{"bad", "a\xef\xbf\xbe b\xef\xbf\xbf c\x01"}}};
  EXPECT_THAT(junit_xml(odd), testing::HasSubstr(R"(a\ufffe b\uffff c\x01)"));
}

TEST(CheckReport, WhyACheckIsUndecidedIsTold) {
  CheckSuite open = suite();
  open.cases.back().remark = "interrupted after 3 runs";
  EXPECT_THAT(junit_xml(open),
              testing::HasSubstr("<skipped message=\"inconclusive: interrupted after 3 runs\"/>"));
  EXPECT_THAT(step_summary(open),
              testing::HasSubstr("| UNKNOWN | open | interrupted after 3 runs |"));
}

TEST(CheckReport, AGapThatForbidsAPassIsAnError) {
  const TestReport report{.subject = "lock",
                          .gaps = {{GapKind::not_repeatable, "two runs differ"}}};
  EXPECT_THAT(junit_xml(test_suite(report)),
              testing::AllOf(testing::HasSubstr(R"(failures="0" skipped="0" errors="1")"),
                             testing::HasSubstr("two runs differ")));
}

TEST(CheckReport, AnnotationsAreEscaped) {
  EXPECT_EQ(github_annotations(suite()),
            "::error file=a%2Cb.json,title=sweep <lock>%3A bad%3A 100%25%2C sure::"
            "broken \"twice\" & again%0Alockstep run x\n");
}

TEST(CheckReport, GitHubShowsTen) {
  const CheckSuite many{"s", "1", std::vector<CheckCase>(20, CheckCase{"bad", "broken"})};
  const std::string told = github_annotations(many);
  EXPECT_EQ(std::count(told.begin(), told.end(), '\n'), 10);
}

TEST(CheckReport, TheSummaryIsATable) {
  EXPECT_THAT(step_summary(suite()), testing::HasSubstr("1 of 3 checks passed, from seed 7"));
  EXPECT_THAT(step_summary(suite()), testing::HasSubstr("| UNKNOWN | open |  |"));
}

}  // namespace
}  // namespace lockstep::reports
