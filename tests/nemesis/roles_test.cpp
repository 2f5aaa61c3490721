// Targets such as "db:leader", and the faults between the servers of a group.
#include "nemesis/roles.hpp"

#include <gmock/gmock.h>

#include "nemesis/nemesis.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using Names = std::vector<std::string>;

Task<void> stay_idle(Env& env) {
  co_await env.sleep_for(1h);
}

class FiveServers : public testing::Test {
 protected:
  FiveServers() {
    for (const char* name : {"db-1", "db-2", "db-3", "db-4", "db-5", "db-proxy-1", "client-1"}) {
      world_.add(name, stay_idle);
    }
  }

  Names in_role(Role role) {
    Names names;
    for (const sim::Node* node : nodes_in_role(world_, leaders_, {"db", role})) {
      names.push_back(node->name());
    }
    return names;
  }

  /// Injects the fault at 1 s.
  void inject(Fault fault) {
    fault.when.at = WorldTime{} + 1s;
    faults_ = {std::move(fault)};
    nemesis_ = std::make_unique<Nemesis>(world_, faults_, spans_);
    nemesis_->set_leaders(leaders_);
  }

  Names reachable_from(const std::string& name) {
    Names names;
    for (const auto& node : world_.nodes()) {
      if (node->name() == name || !is_in_group(node->name(), "db")) continue;
      if (!world_.link(world_.find(name)->id(), node->id()).cut()) names.push_back(node->name());
    }
    return names;
  }

  void partition(const std::string& shape) {
    inject({.kind = "partition",
            .targets = {"db-1", "db-2", "db-3", "db-4", "db-5"},
            .when = {},
            .detail = shape});
    world_.run_until(WorldTime{} + 2s);
    EXPECT_EQ(reachable_from("client-1").size(), 5u);
  }

  std::vector<LedSpan> leaders_;
  std::vector<Fault> faults_;
  std::vector<FaultSpan> spans_;
  std::unique_ptr<Nemesis> nemesis_;
  sim::World world_{{}};
};

TEST_F(FiveServers, ALeaderOfAnOlderTermIsAFollowerIfThereIsNoOther) {
  leaders_ = {{"db-1", 1}, {"db-2", 2}, {"db-3", 2}, {"db-4", 2}, {"db-5", 2}};
  EXPECT_THAT(in_role(Role::follower), ElementsAre("db-1"));
}

TEST_F(FiveServers, TheLeaderIsTheLastElectedServerThatHasNotSteppedDown) {
  leaders_ = {{"db-2", 1}, {"db-4", 2}, {"db-5", 3, {}, WorldTime{} + 1s}, {"db-proxy-1", 9}};
  EXPECT_THAT(in_role(Role::leader), ElementsAre("db-4"));
  EXPECT_THAT(in_role(Role::follower), ElementsAre(testing::AnyOf("db-1", "db-3", "db-5")));
}

TEST_F(FiveServers, TheMinorityHasTheLeaderAndTheMajorityIsTheRest) {
  leaders_ = {{"db-3", 1}};
  Names both = in_role(Role::minority);
  ASSERT_THAT(both, ElementsAre("db-3", testing::_));
  for (const std::string& name : in_role(Role::majority)) both.push_back(name);
  EXPECT_THAT(both, UnorderedElementsAre("db-1", "db-2", "db-3", "db-4", "db-5"));
}

TEST_F(FiveServers, ARoleIsResolvedWhenTheFaultIsInjected) {
  leaders_ = {{"db-1", 1}};
  inject({.kind = "pause", .targets = {"db:leader"}, .when = {}});
  leaders_.push_back({"db-2", 2});
  world_.run_until(WorldTime{} + 2s);
  ASSERT_EQ(spans_.size(), 1u);
  EXPECT_THAT(spans_.front().targets, ElementsAre("db-2"));
}

TEST_F(FiveServers, AFaultOnTheLeaderIsNotInjectedWithoutOne) {
  inject({.kind = "crash", .targets = {"db:leader"}, .when = {}});
  world_.run_until(WorldTime{} + 2s);
  EXPECT_THAT(spans_, IsEmpty());
}

TEST_F(FiveServers, HalvesLeaveAMinorityAndAMajority) {
  partition("halves");
  EXPECT_THAT(reachable_from("db-1"), ElementsAre("db-2"));
  EXPECT_THAT(reachable_from("db-3"), ElementsAre("db-4", "db-5"));
}

TEST_F(FiveServers, ABridgeReachesBothHalves) {
  partition("bridge-among");
  EXPECT_THAT(reachable_from("db-1"), ElementsAre("db-2", "db-3"));
  EXPECT_EQ(reachable_from("db-3").size(), 4u);
}

TEST_F(FiveServers, InARingEachServerReachesADifferentMajority) {
  partition("ring-among");
  EXPECT_THAT(reachable_from("db-1"), ElementsAre("db-2", "db-5"));
  EXPECT_THAT(reachable_from("db-4"), ElementsAre("db-3", "db-5"));
}

}  // namespace
}  // namespace lockstep
