// Tests the fault dead-thread. Either renewals continue for a dead working thread, or they stop
// while the work continues.
#include <gtest/gtest.h>

#include <algorithm>
#include <stdexcept>

#include "findings/diagnosis/story.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// The work takes twice as long as the lease.
Scenario thread_dies(const char* lock, const char* step) {
  Scenario scenario;
  scenario.lock = lock;
  fill_defaults(scenario);
  for (const char* name : {"work_min", "work_max"}) {
    scenario.workload_settings.put(name, Duration(20s));
  }
  Fault& fault = scenario.faults.emplace_back();
  fault.kind = "dead-thread";
  fault.targets = {"self"};
  fault.when.step = step;
  return scenario;
}

Verdict verdict_of(const Scenario& scenario, std::string_view property) {
  for (const Verdict& verdict : run(scenario).verdicts) {
    if (verdict.property == property) return verdict;
  }
  throw std::logic_error("it was not judged");
}

TEST(DeadThread, InTheWorkerLetsALeaseExpire) {
  const Scenario scenario = thread_dies("redis-setpx-lease", "read");
  EXPECT_EQ(verdict_of(scenario, "deadlock-freedom").status, Status::holds);
  EXPECT_EQ(run(scenario).record.beliefs.front().end, BeliefEnd::crashed);
}

TEST(DeadThread, InTheWorkerBlocksARenewedLockWithoutViolatingAGuarantee) {
  for (const char* lock : {"redis-watchdog", "zk-seq", "etcd-mutex", "pg-session"}) {
    const Verdict verdict = verdict_of(thread_dies(lock, "read"), "deadlock-freedom");
    EXPECT_EQ(verdict.status, Status::violated) << lock;
    EXPECT_FALSE(verdict.claimed) << lock;
  }
}

TEST(DeadThread, InTheRenewerAllowsTwoHoldersUnlessTheHolderChecksItsDeadline) {
  const auto status = [](const char* lock) {
    return verdict_of(thread_dies(lock, "renewing"), "belief-exclusion").status;
  };
  EXPECT_EQ(status("redis-watchdog-notify"), Status::violated);
  EXPECT_EQ(status("redis-watchdog-lease"), Status::holds);
}

TEST(DeadThread, IsNamedAsTheCause) {
  for (const char* step : {"renewing", "read"}) {
    const Outcome outcome = run(thread_dies("redis-watchdog-notify", step), {.trace = true});
    const Story story = first_violation(outcome).value_or(Story());
    EXPECT_EQ(story.steps.at(story.decisive.value_or(story.steps.size())).source.of,
              Source::Of::fault)
        << step;
  }
}

TEST(DeadThread, IsRejectedWithoutAProtocolStep) {
  Scenario scenario = thread_dies("redis-watchdog", "");
  scenario.faults.front().targets = {"client-1"};
  const std::vector<Problem> problems = problems_of(scenario);
  ASSERT_EQ(problems.size(), 1u);
  EXPECT_EQ(problems.front().where, "faults[0].step");
}

}  // namespace
}  // namespace lockstep
