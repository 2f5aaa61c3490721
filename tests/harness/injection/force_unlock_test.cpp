// Tests the fault force-unlock. No lease tolerates it, but fencing tokens prevent lost updates.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "backends/backend.hpp"
#include "harness/run.hpp"
#include "harness/sweep.hpp"

namespace lockstep {
namespace {

/// An operator forces an unlock while the first holder is working and other clients are waiting.
Scenario unlocked_by_force(std::string_view lock, ResourcePolicy resource, std::uint64_t seed) {
  Scenario scenario;
  scenario.lock = std::string(lock);
  scenario.resource = resource;
  scenario.seed = seed;
  fill_defaults(scenario);
  const Duration lease = scenario.lock_settings.duration(find_backend(lock)->lease);
  scenario.duration = lease * 3;
  scenario.workload_settings.put("think_max", Duration(1ms));
  scenario.workload_settings.put("work_min", lease / 3);
  scenario.workload_settings.put("work_max", lease / 2);
  Fault fault;
  fault.kind = "force-unlock";
  fault.targets = {node_names(scenario).servers.front()};
  fault.when.step = "read";
  fault.when.after = Duration(1ms);
  scenario.faults.push_back(fault);
  return scenario;
}

bool was_revoked(const Outcome& outcome) {
  return std::ranges::any_of(outcome.record.service, [](const ServiceEvent& event) {
    return event.change == GrantChange::revoked;
  });
}

TEST(ForceUnlock, RevokesAGrantOfEveryLockThatSupportsIt) {
  int ended = 0;
  for (const Backend& backend : all_backends()) {
    if (backend.end_grant == nullptr) continue;
    const Outcome outcome = run(unlocked_by_force(backend.name, ResourcePolicy::none, 1));
    EXPECT_EQ(outcome.failure, "") << backend.name;
    EXPECT_TRUE(was_revoked(outcome)) << backend.name;
    ++ended;
  }
  EXPECT_GT(ended, 40);
}

SweepResult sweep_by_force(std::string_view lock, ResourcePolicy resource) {
  SweepOptions options;
  options.runs = 100;
  return sweep([&](std::uint64_t seed) { return unlocked_by_force(lock, resource, seed); },
               options);
}

TEST(ForceUnlock, LosesAnUpdateUnlessTheResourceChecksTokens) {
  const SweepResult bare = sweep_by_force("redis-fence-atomic", ResourcePolicy::none);
  EXPECT_GT(count_of(bare, "no-lost-update").violated, 0u);
  const SweepResult fenced = sweep_by_force("redis-fence-atomic", ResourcePolicy::fence_all);
  EXPECT_GT(count_of(fenced, "belief-exclusion").violated, 0u) << "its holder was not told";
  EXPECT_EQ(count_of(fenced, "no-lost-update").violated, 0u);
}

TEST(ForceUnlock, SLOW_ViolatesNoGuaranteeOfACorrectLock) {
  for (const char* lock : {"redis-setpx-lease", "redis-watchdog-lease", "redlock", "dynamodb-lock",
                           "k8s-lease", "etcd-session-done", "consul-lock"}) {
    EXPECT_EQ(sweep_by_force(lock, ResourcePolicy::none).violations, 0u) << lock;
  }
}

TEST(ForceUnlock, IsRejectedIfTheLockDoesNotSupportIt) {
  const std::vector<Problem> problems =
      problems_of(unlocked_by_force("raft-lock", ResourcePolicy::none, 1));
  ASSERT_EQ(problems.size(), 1u);
  EXPECT_EQ(problems.front().where, "faults[0].kind");
}

}  // namespace
}  // namespace lockstep
