// A test as the engine carries it out, without a command line or a terminal.
#include "engine/test/test_runner.hpp"

#include <gmock/gmock.h>

#include "harness/run.hpp"

namespace lockstep {
namespace {

class RecordingObserver final : public JobObserver {
 public:
  const std::atomic<bool>& interrupted() const override { return flag; }
  bool wants_progress() const override { return true; }
  void announce(const std::string& /*line*/) override {}
  void watch(std::function<std::string()> status) override {
    is_watching = status != nullptr;
    if (status) first_status = status();
  }

  std::atomic<bool> flag = false;
  bool is_watching = false;
  std::string first_status;
};

TestJob job_for_fault(const std::string& lock, const std::string& fault) {
  TestJob job{.target = lock, .selection = assess::selection_of(fault), .runs = 1, .workers = 1};
  job.measures_margins = false;
  job.selection.risks.insert(FaultId::contention);
  job.options.base.lock = lock;
  fill_defaults(job.options.base);
  return job;
}

TEST(TestRunner, AFindingHasARunThatRepeatsAndTheConditionsOfItsTrial) {
  RecordingObserver observer;
  const TestReport report = run_test(job_for_fault("redis-setnx", "client-crash"), observer).report;
  ASSERT_EQ(status_of(report), TestStatus::bug);
  const Finding& bug = report.findings.front();
  EXPECT_GT(bug.runs, 0U);
  EXPECT_THAT(bug.conditions,
              testing::Contains(testing::Field(&assess::Condition::id, FaultId::client_crash)));
  EXPECT_EQ(run(bug.run.scenario).digest, bug.run.digest);
  EXPECT_EQ(bug.run.verdicts.at(bug.diagnosis.verdict).status, Status::violated);
}

TEST(TestRunner, AnAcceptedRiskKeepsItsReasonAndDoesNotCount) {
  RecordingObserver observer;
  TestJob job = job_for_fault("redis-setpx", "pause");
  EXPECT_EQ(status_of(run_test(job, observer).report), TestStatus::risk);
  job.accepted.reasons = {{std::string(all_risks), "the work is idempotent"}};
  const TestReport report = run_test(job, observer).report;
  EXPECT_EQ(status_of(report), TestStatus::pass);
  EXPECT_EQ(report.findings.at(0).reason, "the work is idempotent");
}

TEST(TestRunner, AnInterruptedTestCannotPass) {
  RecordingObserver observer;
  observer.flag = true;
  const FinishedTest finished = run_test(job_for_fault("redis-setpx", "client-crash"), observer);
  EXPECT_TRUE(finished.was_interrupted);
  EXPECT_EQ(status_of(finished.report), TestStatus::unknown);
}

TEST(TestRunner, ItsStatusIsWatchedOnlyWhileItRuns) {
  RecordingObserver observer;
  observer.flag = true;
  run_test(job_for_fault("redis-setpx", "pause"), observer);
  EXPECT_FALSE(observer.first_status.empty());
  EXPECT_FALSE(observer.is_watching);
}

}  // namespace
}  // namespace lockstep
