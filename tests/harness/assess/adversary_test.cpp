// The search of a cluster after the first pass, on outcomes that are written by hand.
#include "harness/assess/plan/adversary.hpp"

#include <gmock/gmock.h>

#include "harness/assess/plan/cluster_trials.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

class AdversaryRounds : public testing::Test {
 protected:
  AdversaryRounds() {
    observed.scenario.lock = "redis-setpx";
    fill_defaults(observed.scenario);
    observed.record.cluster.log_patterns = {1};
    observed.record.leaders = {{.server = "client-1"}};
    profile.type.lease = 5s;
    profile.peers = {"client-1", "client-2", "client-3"};
  }

  /// The first two rounds, if the last run of the first one shows that pattern.
  std::pair<std::vector<Trial>, std::vector<Trial>> rounds_with(std::uint64_t pattern) const {
    Adversary search(1);
    search.add(std::make_shared<ClusterTrials>(observed, profile, FaultSelection()), {});
    search.observe(observed);
    const std::vector<Trial> first = search.next_round();
    Outcome outcome = observed;
    for (const Trial& trial : first) {
      if (&trial == &first.back()) outcome.record.cluster.log_patterns = {pattern};
      search.learn(trial, outcome);
    }
    return {first, search.next_round()};
  }

  static std::vector<Trial> with_seed_of(const Trial& kept, std::vector<Trial> trials) {
    std::erase_if(trials,
                  [&](const Trial& one) { return one.scenario.seed != kept.scenario.seed; });
    return trials;
  }

  Outcome observed;
  Profile profile;
};

TEST_F(AdversaryRounds, VaryTheScheduleThatReachedANewPattern) {
  const auto [first, second] = rounds_with(2);
  const std::vector<Trial> variants = with_seed_of(first.back(), second);
  EXPECT_EQ(variants.size(), 2U) << "one new pattern is worth two variations";
  for (const Trial& variant : variants) {
    EXPECT_EQ(variant.scenario.faults.front(), first.back().scenario.faults.front());
    EXPECT_NE(variant.scenario.faults, first.back().scenario.faults);
  }
}

TEST_F(AdversaryRounds, DropSchedulesThatReachedNothingNew) {
  const auto [first, second] = rounds_with(1);
  for (const Trial& trial : first) EXPECT_TRUE(with_seed_of(trial, second).empty());
}

TEST_F(AdversaryRounds, AreOptionalUntilTheirShareIsMade) {
  Adversary adversary(1);
  adversary.add(std::make_shared<ClusterTrials>(observed, profile, FaultSelection()),
                {.round_size = 3, .rounds = 2, .quick_rounds = 1});
  EXPECT_EQ(adversary.next_round().size(), 3U);
  EXPECT_FALSE(adversary.has_share_left(true));
  EXPECT_TRUE(adversary.has_share_left(false));
  EXPECT_TRUE(adversary.next_round().front().is_optional);
  EXPECT_FALSE(adversary.has_share_left(false));
  EXPECT_FALSE(adversary.next_round().front().is_optional);
}

TEST_F(AdversaryRounds, CountAsOverlappingOnlyIfTwoFaultsWereInForceTogether) {
  const Trial trial = rounds_with(1).first.front();
  const auto tested_with_second_fault_at = [&](Duration start) {
    TrialRun run{observed};
    run.outcome.scenario = trial.scenario;
    run.outcome.verdicts = {{.property = "belief-exclusion",
                             .status = Status::violated,
                             .explanation = {},
                             .witness = {}}};
    run.outcome.record.faults = {{0, "pause", {"client-1"}, "", WorldTime(1s), WorldTime(3s)},
                                 {1, "pause", {"client-2"}, "", WorldTime(start), WorldTime(9s)}};
    return result_of(run, trial, profile.type).tested.size();
  };
  EXPECT_EQ(tested_with_second_fault_at(2s), 1U);
  EXPECT_EQ(tested_with_second_fault_at(4s), 0U);
}

}  // namespace
}  // namespace lockstep::assess
