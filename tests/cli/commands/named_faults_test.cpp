// A fault's name hits the same nodes in every command as it does in `lockstep test`.
#include <set>

#include "cli/input/scenario_source.hpp"
#include "harness/assess/plan/fault_selection.hpp"
#include "harness/search/exhaust.hpp"
#include "harness/search/strategies/strategy.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using FaultShapes = std::set<std::string>;

/// "crash client", "message-delay client resource": the kind, and the roles of up to two targets.
std::string shape_of_fault(const Fault& fault) {
  std::string shape = fault.kind;
  for (std::size_t i = 0; i < std::min<std::size_t>(fault.targets.size(), 2); ++i) {
    const std::string& node = fault.targets[i];
    const bool is_client = node == "self" || node.starts_with("client");
    shape += is_client ? " client" : node.starts_with("resource") ? " resource" : " server";
  }
  return shape;
}

DrawOptions options_with_fault(const std::string& lock, const std::string& fault,
                               std::vector<std::string> settings = {}) {
  ScenarioRequest request;
  request.lock = lock;
  request.faults = {fault};
  request.settings = std::move(settings);
  return drawing(request).value();
}

FaultShapes shapes_in_sweeps(const std::string& fault) {
  FaultShapes shapes;
  for (const Strategy& strategy : all_strategies()) {
    if (strategy.name == "adversary") continue;  // One fault of a storm hits several nodes.
    const auto seeker = strategy.begin(options_with_fault("raft-lock", fault));
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      for (const Fault& one : seeker->next(seed).faults) shapes.insert(shape_of_fault(one));
    }
  }
  return shapes;
}

TEST(NamedFaults, TheAdversarySparesTheNodesThatTheNameLeavesOut) {
  for (const auto& [fault, spared] :
       {std::pair("client-crash", " server"), std::pair("pause", " server"),
        std::pair("server-restart", " client"), std::pair("server-partition", " client"),
        std::pair("late-release", "pause")}) {
    const auto seeker = find_strategy("adversary")->begin(options_with_fault("raft-lock", fault));
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      for (const Fault& one : seeker->next(seed).faults)
        EXPECT_THAT(shape_of_fault(one), testing::Not(testing::HasSubstr(spared))) << fault;
    }
  }
}

TEST(NamedFaults, EachStrategyHitsOnlyTheNodesThatTheNameSays) {
  const std::vector<std::pair<std::string, FaultShapes>> expected = {
      {"client-crash", {"crash client"}},
      {"server-restart", {"crash server", "power-loss server"}},
      {"pause", {"pause client"}},
      {"late-release", {"message-delay client server"}},
      {"server-pause", {"pause server"}},
      {"client-clock-jump", {"clock-jump client"}},
      {"server-clock-jump", {"clock-jump server"}},
      {"server-partition", {"partition server", "partition server server"}},
      {"delayed-write", {"message-delay client resource"}},
      {"late-reply", {"message-delay server client"}},
      {"message-delay", {"message-delay client server", "message-delay server client"}}};
  for (const auto& [fault, shapes] : expected) EXPECT_EQ(shapes_in_sweeps(fault), shapes) << fault;
  const FaultShapes failover = shapes_in_sweeps("failover");
  EXPECT_TRUE(failover.contains("partition server server"));
  EXPECT_FALSE(failover.contains("crash client"));
}

TEST(NamedFaults, AnExhaustiveSearchHitsOnlyTheNodesThatTheNameSays) {
  Scenario scenario = options_with_fault("redis-setpx", "none").base;
  make_small(scenario, {});
  const Outcome calm = watched_run(scenario, {.trace = true});
  for (const auto& [fault, shape] : {std::pair("client-crash", "crash client"),
                                     {"server-restart", "crash server"},
                                     {"pause", "pause client"},
                                     {"server-clock-jump", "clock-jump server"},
                                     {"delayed-write", "message-delay client resource"},
                                     {"late-reply", "message-delay server client"}}) {
    FaultShapes shapes;
    for (const Fault& one : next_faults(calm, {fault})) shapes.insert(shape_of_fault(one));
    EXPECT_EQ(shapes, FaultShapes{shape}) << fault;
  }
}

TEST(NamedFaults, ATestOfAClusterHitsOnlyTheNodesThatTheNameSays) {
  const ClusterRecipe of_client{"", "crash", ClusterRecipe::Aim::client, nullptr};
  const ClusterRecipe of_leader{"", "crash", ClusterRecipe::Aim::leader, nullptr};
  for (const std::string fault : {"client-crash", "server-restart"}) {
    EXPECT_EQ(assess::selection_of(fault).has(of_client), fault != "server-restart") << fault;
    EXPECT_EQ(assess::selection_of(fault).has(of_leader), fault != "client-crash") << fault;
  }
}

TEST(NamedFaults, ALockPassesASweepOfTheFaultsThatItTolerates) {
  for (const char* fault :
       {"client-crash", "server-restart", "client-clock-jump", "message-delay"}) {
    const Ran ran =
        lockstep_with({"sweep", "redis-setpx", "--faults", fault, "--runs", "20", "-q"});
    EXPECT_EQ(ran.code, ExitCode::met) << fault << ": " << ran.out << ran.err;
  }
}

TEST(NamedFaults, TheUsersSettingsStay) {
  const auto persistence = [](const DrawOptions& options) {
    return std::string(draw(options, 1).lock_settings.text("persistence"));
  };
  EXPECT_EQ(persistence(options_with_fault("redis-setpx", "server-restart")), "aof");
  EXPECT_EQ(persistence(options_with_fault("redis-setpx", "server-restart", {"persistence=none"})),
            "none");
  EXPECT_EQ(persistence(options_with_fault("write-after-pause", "server-restart")),
            persistence(options_with_fault("write-after-pause", "none")));
}

TEST(NamedFaults, AFaultWithoutATargetIsRefused) {
  EXPECT_EQ(lockstep_with({"run", "redis-setpx", "--faults", "server-partition"}).code,
            ExitCode::usage);
  EXPECT_EQ(lockstep_with({"run", "redlock", "--faults", "failover"}).code, ExitCode::usage);
  EXPECT_EQ(
      lockstep_with({"run", "redis-setpx", "--faults", "failover", "--set", "replicas=0"}).code,
      ExitCode::usage);
}

}  // namespace
}  // namespace lockstep
