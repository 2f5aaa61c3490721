// single-leader holds a cluster to its own promise: one leader in each term, or one at a time.
#include <gtest/gtest.h>

#include "checker/property.hpp"

namespace lockstep {
namespace {

WorldTime second(int number) {
  return WorldTime{} + std::chrono::seconds(number);
}

Status status_of_leaders(LeaderClaim claim, std::vector<LedSpan> leaders,
                         std::vector<FaultSpan> faults = {}) {
  const Scenario scenario;
  Record record;
  record.cluster.groups = {{.name = "db", .nodes = {"db-1", "db-2"}, .leader_claim = claim}};
  record.leaders = std::move(leaders);
  record.faults = std::move(faults);
  record.ended_at = second(60);
  return find_property("single-leader")->judge({scenario, record, record.claims, 1min}).status;
}

TEST(SingleLeader, LeadersOfDifferentTermsMayOverlapInRaft) {
  EXPECT_EQ(status_of_leaders(LeaderClaim::one_per_term, {{"db-1", 1}, {"db-2", 2, second(5)}}),
            Status::holds);
}

TEST(SingleLeader, OneTermMustNotHaveTwoLeadersEvenInTurn) {
  EXPECT_EQ(status_of_leaders(LeaderClaim::one_per_term,
                              {{"db-1", 2, {}, second(3)}, {"db-2", 2, second(5)}}),
            Status::violated);
}

TEST(SingleLeader, ARunningLeaderMustStepDownBeforeTheNextIsElected) {
  const auto until = [](int end) {
    return status_of_leaders(LeaderClaim::one_at_a_time,
                             {{"db-1", 0, {}, second(end)}, {"db-2", 0, second(5)}});
  };
  EXPECT_EQ(until(5), Status::holds);
  EXPECT_EQ(until(6), Status::violated);
}

TEST(SingleLeader, APausedLeaderGetsFiveSecondsAfterItResumes) {
  const auto until = [](int end) {
    return status_of_leaders(LeaderClaim::one_at_a_time,
                             {{"db-1", 0, {}, second(end)}, {"db-2", 0, second(15)}},
                             {{0, "pause", {"db-1"}, "", second(2), second(20)}});
  };
  EXPECT_EQ(until(24), Status::holds);
  EXPECT_EQ(until(26), Status::violated);
}

TEST(SingleLeader, AClusterThatPromisesNothingIsNotTested) {
  EXPECT_EQ(status_of_leaders(LeaderClaim::none, {{"db-1", 1}, {"db-2", 1}}), Status::unknown);
}

}  // namespace
}  // namespace lockstep
