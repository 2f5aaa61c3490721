// The implementations that run experiments.
#include <gmock/gmock.h>

#include "core/cancellation.hpp"
#include "harness/directed/fresh_runs.hpp"
#include "harness/directed/remembered_runs.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;

Scenario with_seed(std::uint64_t seed) {
  Scenario scenario;
  scenario.seed = seed;
  return scenario;
}

class Remembering : public testing::Test {
 protected:
  std::vector<std::uint64_t> made;
  FreshRuns source{[this](const Scenario& scenario) {
    made.push_back(scenario.seed);
    Outcome outcome;
    outcome.scenario = scenario;
    return outcome;
  }};
};

TEST_F(Remembering, RunsEachScenarioOnce) {
  RememberedRuns runs(source);
  for (const std::uint64_t seed : {1U, 2U, 1U, 3U, 2U})
    EXPECT_EQ(runs.run_one(with_seed(seed)).scenario.seed, seed);
  EXPECT_THAT(made, ElementsAre(1, 2, 3));
}

TEST_F(Remembering, DiscardsARunThatWasCancelled) {
  RememberedRuns runs(source);
  {
    const CancellationScope scope([this] { return !made.empty(); });
    runs.run_one(with_seed(1));
  }
  runs.run_one(with_seed(1));
  EXPECT_THAT(made, ElementsAre(1, 1));
}

TEST(RememberedRuns, ForgetsTheLeastRecentlyUsedRunsIfTheyNeedTooMuchMemory) {
  tests::FakeApplication app([](tests::FakeRequest& request) {
    request.increment("sum");
    return 200;
  });
  RememberedRuns runs(app, 1);
  const auto run_seeds = [&](std::initializer_list<std::uint64_t> seeds) {
    for (const std::uint64_t seed : seeds) {
      Scenario scenario = tests::FakeApplication::scenario();
      scenario.seed = seed;
      runs.run_one(scenario);
    }
    return runs.made_runs();
  };
  EXPECT_EQ(run_seeds({1, 2, 3, 4, 1, 5, 1}), 5U);
  EXPECT_EQ(run_seeds({2}), 6U);
}

TEST(SearchInBatch, IsRepeatedWithFreshRunsUnlessItsResultIsConfirmed) {
  tests::FakeApplication app([](tests::FakeRequest&) { return 200; });
  app.has_batches = true;
  const auto is_fresh = [&](Experiments& runs) { return &runs == &app; };
  EXPECT_FALSE(search_in_batch(app, is_fresh, [](bool) { return true; }));
  EXPECT_TRUE(search_in_batch(app, is_fresh, [](bool) { return false; }));
}

}  // namespace
}  // namespace lockstep::directed
