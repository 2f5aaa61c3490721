// The faults of storms, which these tests plan but do not run.
#include "harness/assess/plan/storm.hpp"

#include <gmock/gmock.h>

#include <set>
#include <string>

namespace lockstep::assess {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::Not;

constexpr std::uint64_t storms_to_draw = 200;

StormTarget three_acceptors() {
  return {.lock = "redis-setpx",
          .clients = {"client-1", "client-2"},
          .servers = {"acceptor-1", "acceptor-2", "acceptor-3"},
          .lease = 2s,
          .has_datagrams = true};
}

std::vector<Fault> storm_faults(const StormTarget& target, const FaultSelection& selection,
                                std::uint64_t seed) {
  const Random random(seed, "storm");
  Trial trial;
  Storm(target, selection, random.fork(1)).add_to(trial, 0s, 30 * target.lease, random);
  return trial.scenario.faults;
}

std::set<std::set<std::string>> mixtures_of(const StormTarget& target,
                                            const FaultSelection& selection = {}) {
  std::set<std::set<std::string>> mixtures;
  for (std::uint64_t seed = 1; seed <= storms_to_draw; ++seed) {
    std::set<std::string> kinds;
    for (const Fault& fault : storm_faults(target, selection, seed)) kinds.insert(fault.kind);
    mixtures.insert(kinds);
  }
  return mixtures;
}

TEST(Storm, DependsOnlyOnItsSeed) {
  EXPECT_EQ(storm_faults(three_acceptors(), {}, 1), storm_faults(three_acceptors(), {}, 1));
  EXPECT_NE(storm_faults(three_acceptors(), {}, 1), storm_faults(three_acceptors(), {}, 2));
}

TEST(Storm, HasEachHazardInSomeRunsAndLeavesItOutOfOthers) {
  const auto mixtures = mixtures_of(three_acceptors());
  for (const char* kind : {"packet-loss", "duplicate", "reorder", "message-delay", "partition",
                           "pause", "crash", "power-loss"}) {
    EXPECT_THAT(mixtures, Contains(Contains(kind)));
    EXPECT_THAT(mixtures, Contains(Not(Contains(kind))));
  }
}

TEST(Storm, KeepsTheGuaranteesOfTcp) {
  StormTarget target = three_acceptors();
  target.has_datagrams = false;
  target.has_connections = true;
  const auto mixtures = mixtures_of(target);
  EXPECT_THAT(mixtures, Contains(Contains("connection-reset")));
  EXPECT_THAT(mixtures, Not(Contains(Contains(testing::AnyOf("duplicate", "reorder")))));
}

TEST(Storm, HoldsBackSingleMessagesOfTheStreamsThatItKnows) {
  StormTarget target = three_acceptors();
  EXPECT_THAT(mixtures_of(target), Not(Contains(Contains("delay-message"))));
  target.streams = {{"client-1", "acceptor-1", 1s}};
  EXPECT_THAT(mixtures_of(target), Contains(Contains("delay-message")));
}

TEST(Storm, HasOnlyTheSelectedFaults) {
  EXPECT_THAT(mixtures_of(three_acceptors(), selection_of("duplicate")),
              ElementsAre(ElementsAre("duplicate")));
}

TEST(Storm, ScalesItsOutagesWithTheLease) {
  StormTarget slow = three_acceptors();
  slow.lease *= 100;
  const Fault brief = storm_faults(three_acceptors(), selection_of("pause"), 3).at(0);
  const Fault lengthy = storm_faults(slow, selection_of("pause"), 3).at(0);
  EXPECT_LE(brief.lasts, 3s);
  EXPECT_GE(lengthy.lasts, 6s);
}

TEST(Storm, HitsAPlainWorkerAtItsPointsAndNeverRestartsItsServer) {
  const StormTarget target{.lock = "redis-setpx",
                           .clients = {"client-1", "client-2"},
                           .steady_servers = {"redis-1"},
                           .steps = {{"granted", 1s}},
                           .lease = 2s,
                           .has_connections = true};
  std::set<std::string> at_steps;
  std::set<std::string> at_server;
  for (std::uint64_t seed = 1; seed <= storms_to_draw; ++seed) {
    for (const Fault& fault : storm_faults(target, {}, seed)) {
      if (fault.when.step == "granted") at_steps.insert(fault.kind);
      if (std::ranges::count(fault.targets, "redis-1") > 0) at_server.insert(fault.kind);
    }
  }
  EXPECT_THAT(at_steps, ElementsAre("connection-reset", "crash", "pause"));
  EXPECT_THAT(at_server, ElementsAre("message-delay", "packet-loss", "partition"));
}

TEST(Storm, CutsThePowerOfAllNodesOfALargeGroupWithValidFaults) {
  StormTarget target = three_acceptors();
  for (int i = 3; i <= 20; ++i) target.clients.push_back("client-" + std::to_string(i));
  Trial trial;
  add_blackout(trial, target, {}, target.trigger_at(1s), 1s);
  std::vector<Fault> faults = trial.scenario.faults;
  std::set<std::string> hit;
  for (const Fault& fault : faults) hit.insert(fault.targets.begin(), fault.targets.end());
  EXPECT_EQ(hit.size(), target.nodes().size());
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    std::ranges::move(storm_faults(target, {}, seed), std::back_inserter(faults));
  for (const Fault& fault : faults) EXPECT_LE(fault.targets.size(), 16U);
}

TEST(Blackout, CutsThePowerOfAllNodesOrOfNone) {
  const StormTarget target = three_acceptors();
  Trial trial;
  add_blackout(trial, target, selection_of("server-restart"), target.trigger_at(1s), 1s);
  EXPECT_TRUE(trial.scenario.faults.empty());
  add_blackout(trial, target, {}, target.trigger_at(1s), 1s);
  ASSERT_EQ(trial.scenario.faults.size(), 2U);
  EXPECT_EQ(trial.scenario.faults[0].targets, target.servers);
  EXPECT_EQ(trial.scenario.faults[1].targets, target.clients);
}

}  // namespace
}  // namespace lockstep::assess
