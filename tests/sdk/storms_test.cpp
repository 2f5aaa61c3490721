// `lockstep test` on a lease over datagrams, from tests/accuracy/algorithms.
#include <gmock/gmock.h>

#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

Said test_of_paxos_lease(const std::string& options) {
  return with_plugin("paxos_lease", "test",
                     "paxos-lease --resource fence-all --findings none " + options);
}

nlohmann::json bug_of(const std::string& flaw, const std::string& faults) {
  const nlohmann::json result =
      json_of(test_of_paxos_lease("--runs 1000 --json --set flaw=" + flaw + " --faults " + faults));
  EXPECT_EQ(result.at("status"), "bug");
  return result.at("findings").at(0);
}

TEST(StormOfPlugin, ShrinksToTheReplyThatWasCountedTwice) {
  const nlohmann::json bug = bug_of("counts-replies", "duplicate");
  EXPECT_THAT(bug.at("cause").get<std::string>(),
              ContainsRegex("got acceptor-.'s reply twice and counted both"));
  const auto duplicates = std::ranges::count_if(bug.at("evidence"), [](const nlohmann::json& step) {
    return step.at("mark") == "arrives twice";
  });
  EXPECT_GE(duplicates, 1);
  EXPECT_LE(duplicates, 5);
}

TEST(StormOfPlugin, ShowsAMissingSyncWhenAllNodesLosePower) {
  const nlohmann::json bug = bug_of("no-fsync", "server-restart,client-crash");
  EXPECT_EQ(bug.at("id"), "token-order");
  EXPECT_THAT(bug.at("cause").get<std::string>(), HasSubstr("lost power"));
}

TEST(StormOfPlugin, IsPartOfADefaultSweep) {
  const nlohmann::json result = json_of(with_plugin(
      "paxos_lease", "sweep",
      "paxos-lease --resource fence-all --set flaw=counts-replies --runs 100 --json -q"));
  EXPECT_EQ(result.at("strategy"), "adversary");
  EXPECT_EQ(result.at("status"), "bug");
}

TEST(StormOfPlugin, IsNoPartOfTheSweepOfABuiltInServerUnderAnotherName) {
  const Said said = with_plugin("template_sql", "sweep", "my-lock --runs 2 --json -q");
  EXPECT_EQ(json_of(said).at("strategy"), "swarm");
}

TEST(StormOfPlugin, SLOW_PassesTheCorrectLockAndStatesTheExhaustiveBound) {
  const std::string text = test_of_paxos_lease("--faults duplicate").text;
  EXPECT_THAT(text, HasSubstr("PASS (exit 0)"));
  EXPECT_THAT(text, ContainsRegex("Messages .*duplicated"));
  EXPECT_THAT(text, ContainsRegex("Storms  *[0-9,]* runs"));
  EXPECT_THAT(text, ContainsRegex("Exhaustive  no bug or risk with up to . faults? at any step"));
}

}  // namespace
}  // namespace lockstep
