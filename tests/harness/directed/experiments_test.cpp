// The implementations that run a batch.
#include <gmock/gmock.h>

#include <atomic>
#include <latch>

#include "core/cancellation.hpp"
#include "harness/directed/fresh_runs.hpp"
#include "harness/directed/remembered_runs.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;

std::vector<Scenario> with_seeds(const std::vector<std::uint64_t>& seeds) {
  std::vector<Scenario> batch(seeds.size());
  for (std::size_t i = 0; i < seeds.size(); ++i) batch[i].seed = seeds[i];
  return batch;
}

Outcome with_seed_as_digest(const Scenario& scenario) {
  Outcome outcome;
  outcome.scenario = scenario;
  outcome.digest = scenario.seed;
  return outcome;
}

std::vector<std::uint64_t> digests_of(const std::vector<Outcome>& outcomes) {
  std::vector<std::uint64_t> digests;
  for (const Outcome& outcome : outcomes) digests.push_back(outcome.digest);
  return digests;
}

TEST(FreshRuns, UseAllThreadsAndKeepTheOrderOfTheBatch) {
  WorkerPool pool(3);
  std::latch all_running(3);
  FreshRuns runs(
      [&](const Scenario& scenario) {
        all_running.arrive_and_wait();
        return with_seed_as_digest(scenario);
      },
      &pool);
  EXPECT_GE(runs.batch_size(), 3U);
  EXPECT_THAT(digests_of(runs.run(with_seeds({7, 8, 9}))), ElementsAre(7, 8, 9));
}

TEST(FreshRuns, AreCancelledOnEveryThread) {
  WorkerPool pool(2);
  std::latch both_running(2);
  std::atomic<bool> is_over = false;
  std::atomic<int> cancelled = 0;
  FreshRuns runs(
      [&](const Scenario& scenario) {
        both_running.arrive_and_wait();
        is_over = true;
        cancelled += CancellationScope::is_cancelled() ? 1 : 0;
        return with_seed_as_digest(scenario);
      },
      &pool);
  const CancellationScope scope([&] { return is_over.load(); });
  EXPECT_THAT(digests_of(runs.run(with_seeds({1, 2, 3, 4}))), ElementsAre(1, 2, 0, 0));
  EXPECT_EQ(cancelled, 2);
}

class Remembering : public testing::Test {
 protected:
  std::vector<std::uint64_t> made;
  FreshRuns source{[this](const Scenario& scenario) {
    made.push_back(scenario.seed);
    return with_seed_as_digest(scenario);
  }};
};

TEST_F(Remembering, RunsEachScenarioOnce) {
  RememberedRuns runs(source);
  EXPECT_THAT(digests_of(runs.run(with_seeds({1, 2, 1}))), ElementsAre(1, 2, 1));
  EXPECT_THAT(digests_of(runs.run(with_seeds({3, 2}))), ElementsAre(3, 2));
  EXPECT_THAT(made, ElementsAre(1, 2, 3));
}

TEST_F(Remembering, ForgetsTheRunThatWasUsedLeastRecently) {
  RememberedRuns runs(source, 2);
  for (const Scenario& scenario : with_seeds({1, 2, 1, 3, 1, 2})) runs.run_one(scenario);
  EXPECT_THAT(made, ElementsAre(1, 2, 3, 2));
}

TEST_F(Remembering, CountsAPrefetchedRunOnlyIfItIsUsed) {
  RememberedRuns runs(source);
  runs.prefetch(with_seeds({1, 2, 3}));
  EXPECT_THAT(digests_of(runs.run(with_seeds({2, 2}))), ElementsAre(2, 2));
  EXPECT_THAT(made, ElementsAre(1, 2, 3));
  EXPECT_EQ(runs.used_runs(), 1U);
}

TEST_F(Remembering, DiscardsARunThatWasCancelled) {
  RememberedRuns runs(source);
  {
    const CancellationScope scope([this] { return !made.empty(); });
    runs.run(with_seeds({1}));
  }
  runs.run(with_seeds({1}));
  EXPECT_THAT(made, ElementsAre(1, 1));
}

}  // namespace
}  // namespace lockstep::directed
