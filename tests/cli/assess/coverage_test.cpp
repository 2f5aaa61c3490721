// Which conditions count as tested.
#include <gmock/gmock.h>

#include "backends/backend.hpp"
#include "harness/assess/plan/model_injections.hpp"
#include "harness/assess/status/findings.hpp"

namespace lockstep::assess {
namespace {

TEST(TestCoverage, DependsOnTheConditionAndNotOnItsSummary) {
  Findings findings;
  const Condition jumps{FaultId::client_clock_jump, "clock jumps"};
  findings.add({.scenario = {}, .conditions = {jumps}}, {.is_conclusive = true, .tested = {jumps}});
  EXPECT_TRUE(findings.has_tested({FaultId::client_clock_jump, "reworded"}));
  EXPECT_FALSE(findings.has_tested({FaultId::server_clock_jump, "clock jumps"}));
}

TEST(TestCoverage, ARiskOfAPairCountsForTheFaultThatItIsNamedAfter) {
  const Trial pair{.scenario = {},
                   .conditions = {conditions::client_crash},
                   .attempts = {{.main = {}, .condition = conditions::short_pause}}};
  Findings findings;
  findings.add(pair, {.symptom = Symptom{FindingKind::risk, "pause", "no-lost-update"}});
  EXPECT_THAT(findings.failures, testing::ElementsAre(testing::Key("pauses between commands")));
}

TEST(TestCoverage, AServersAbortIsABugThatDoesNotEndTheSearch) {
  const Trial trial{.scenario = {}, .conditions = {conditions::server_restart}};
  Findings findings;
  findings.add(trial, {.symptom = Symptom{FindingKind::bug, "server-failure", "servers-survive"}});
  EXPECT_TRUE(findings.has_bug());
  EXPECT_FALSE(findings.has_bug_beyond_one_server());
  findings.add(trial, {.symptom = Symptom{FindingKind::bug, "two-holders", "belief-exclusion"}});
  EXPECT_TRUE(findings.has_bug_beyond_one_server());
}

TEST(TestCoverage, EachConditionHasOneSummaryOfItsOwn) {
  for (const Backend& backend : all_backends()) {
    std::vector<Condition> all{conditions::contention, conditions::simultaneous_starts};
    for (const Injection& injection : injections_for(backend)) all.push_back(injection.condition);
    for (const Condition& a : all) {
      for (const Condition& b : all) {
        ASSERT_EQ(a.covers(b), a.summary == b.summary) << a.summary << ", " << b.summary;
      }
    }
  }
}

}  // namespace
}  // namespace lockstep::assess
