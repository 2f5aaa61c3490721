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
  EXPECT_THAT(findings.failures, testing::ElementsAre(testing::Key("pause (between commands)")));
}

Trial with_pause_for_rival(const Condition& condition) {
  const Attempt attempt{
      .main = {.fault = {}, .holds_client = 20s}, .condition = condition, .was_prolonged = true};
  return {.scenario = {}, .conditions = {condition}, .attempts = {attempt}};
}

TEST(TestCoverage, ARestartIsNeitherTestedNorBlamedIfThePauseForARivalCausesTheFailure) {
  Findings findings;
  findings.add(with_pause_for_rival(conditions::server_restart),
               {.symptom = Symptom{FindingKind::risk, "pause", "no-lost-update"},
                .tested = {conditions::server_restart}});
  EXPECT_THAT(findings.failures, testing::IsEmpty());
  EXPECT_FALSE(findings.has_tested(conditions::server_restart));
}

/// Adds a restart that fails together with a pause, and the result of shrinking that run.
void add_shrunk_restart(Findings& findings, const std::string& shrunk_id) {
  findings.add(with_pause_for_rival(conditions::server_restart),
               {.symptom = Symptom{FindingKind::risk, "server-restart", "no-lost-update"},
                .tested = {conditions::server_restart}});
  findings.correct_blame(findings.list.at(0), {FindingKind::risk, shrunk_id, "no-lost-update"});
}

TEST(TestCoverage, ARestartIsNeitherTestedNorBlamedIfShrinkingLeavesOnlyThePause) {
  Findings findings;
  add_shrunk_restart(findings, "pause");
  EXPECT_THAT(findings.failures, testing::IsEmpty());
  EXPECT_FALSE(findings.has_tested(conditions::server_restart));
}

TEST(TestCoverage, ARestartThatPassedInAnotherRunStaysTestedIfShrinkingLeavesOnlyThePause) {
  Findings findings;
  findings.add({.scenario = {}, .conditions = {conditions::server_restart}},
               {.tested = {conditions::server_restart}});
  add_shrunk_restart(findings, "pause");
  EXPECT_THAT(findings.failures, testing::IsEmpty());
  EXPECT_TRUE(findings.has_tested(conditions::server_restart));
}

TEST(TestCoverage, ARestartStaysBlamedIfShrinkingKeepsIt) {
  Findings findings;
  add_shrunk_restart(findings, "server-restart");
  EXPECT_THAT(findings.failures, testing::SizeIs(1));
  EXPECT_TRUE(findings.has_tested(conditions::server_restart));
}

TEST(TestCoverage, TheExampleOfAServersFaultHasNoLongPauseEvenIfThatDoesMoreDamage) {
  const auto example_after = [](bool is_pause_first) {
    Findings findings;
    for (const bool has_pause : {is_pause_first, !is_pause_first}) {
      findings.add(has_pause ? with_pause_for_rival(conditions::lost_state)
                             : Trial{.scenario = {}, .conditions = {conditions::lost_state}},
                   {.symptom = Symptom{FindingKind::risk, "state-loss",
                                       has_pause ? "no-lost-update" : "belief-exclusion"}});
    }
    return findings.list.at(0).symptom.property;
  };
  EXPECT_EQ(example_after(true), "belief-exclusion");
  EXPECT_EQ(example_after(false), "belief-exclusion");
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
