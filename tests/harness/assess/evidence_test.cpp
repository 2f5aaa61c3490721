// What a run shows, and what counts as tested, on an application in memory.
#include <gmock/gmock.h>

#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/status/findings.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::assess {
namespace {

using tests::FakeApplication;
using tests::FakeData;
using tests::FakeRequest;

FakeApplication checking(const std::string& key, tests::FakeHandler handler) {
  FakeApplication app(std::move(handler));
  app.invariant = [](const FakeData&, std::int64_t) { return true; };
  app.checked_data = {key};
  return app;
}

int increments_sum(FakeRequest& request) {
  request.increment("sum");
  return 200;
}

bool changes_checked_data(FakeApplication app) {
  return evidence_of(app.busy_run().record).has_changed_checked_data;
}

TEST(RunEvidence, OnlyAWriteToTheCheckedDataChangesIt) {
  EXPECT_TRUE(changes_checked_data(checking("sum", increments_sum)));
  EXPECT_FALSE(changes_checked_data(checking("other", increments_sum)));
}

TEST(RunEvidence, AWriteInATransactionCountsOnlyWithItsCommit) {
  for (const bool commits : {false, true}) {
    EXPECT_EQ(changes_checked_data(checking("sum",
                                            [commits](FakeRequest& request) {
                                              request.begin();
                                              request.increment("sum");
                                              if (commits) request.commit();
                                              return 200;
                                            })),
              commits);
  }
}

/// What the findings say after one attempt that was made.
Findings after_attempt(bool could_fail, bool is_required) {
  const Trial trial{.scenario = FakeApplication::scenario(),
                    .conditions = {conditions::short_pause},
                    .attempts = {{.main = {{"pause", {"self"}, {.step = "point: any"}}},
                                  .condition = conditions::short_pause,
                                  .is_required = is_required}}};
  const TrialRun run{checking("sum", increments_sum).busy_run(), {true}, {0}, {could_fail}};
  Findings findings;
  findings.plan(trial);
  findings.add(trial, result_of(run, trial, {.is_program = true}));
  return findings;
}

TEST(RunEvidence, AnAttemptCountsOnlyIfItCouldHaveFailed) {
  for (const bool could_fail : {false, true}) {
    const Findings findings = after_attempt(could_fail, true);
    EXPECT_EQ(findings.has_tested(conditions::short_pause), could_fail);
    EXPECT_EQ(findings.points.at("point: any").made, could_fail ? 1U : 0U);
  }
}

TEST(RunEvidence, AnOptionalAttemptWithoutARivalIsSkippedAndNotTested) {
  const Findings findings = after_attempt(false, false);
  EXPECT_FALSE(findings.has_tested(conditions::short_pause));
  EXPECT_TRUE(findings.points.empty());
  EXPECT_EQ(findings.skipped_attempts, 1U);
}

TEST(Controls, AnInvariantIsInDoubtOnlyIfItFailsWithoutConcurrencyToo) {
  FakeApplication app([](FakeRequest& request) {
    request.add_one("sum");
    return 200;
  });
  const auto is_in_doubt = [&] {
    const Outcome failed = app.busy_run_with_overlap("SET sum");
    EXPECT_EQ(failed.verdicts.at(0).status, Status::violated);
    const auto run = [&](const Scenario& control) { return app.run_one(control); };
    return check_that_never_passes(failed, {}, run).has_value();
  };
  app.invariant = [](FakeData data, std::int64_t succeeded) { return data["sum"] == succeeded; };
  EXPECT_FALSE(is_in_doubt());
  app.invariant = [](FakeData data, std::int64_t) { return data["sum"] >= 5000; };
  EXPECT_TRUE(is_in_doubt());
}

}  // namespace
}  // namespace lockstep::assess
