// Users meet one command for each task, one name for each fault, and four statuses.
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "cli/assess/accept_option.hpp"
#include "cli/grammar/command.hpp"
#include "findings/conditions.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class Surface : public ScratchFolder {};

TEST_F(Surface, ARemovedCommandOrOptionIsAUsageError) {
  for (const char* name : {"ci", "compare", "versus", "explain", "scoreboard", "manual"})
    EXPECT_EQ(lockstep_with({name, "--help"}).code, ExitCode::usage) << name;
  for (const char* option : {"--placed=1", "--stop-at-first", "--faults=usual", "--set=ttl=1s"})
    EXPECT_EQ(lockstep_with({"sweep", "redis-setpx", option}).code, ExitCode::usage) << option;
}

TEST_F(Surface, EachFaultIsListedUnderItsName) {
  const std::string listed = lockstep_with({"list", "faults"}).out;
  for (const FaultType& fault : fault_table)
    EXPECT_THAT(listed, HasSubstr("  " + std::string(fault.name) + ' '));
}

TEST_F(Surface, AReplayOfAScenarioHasTheStatusOfItsTest) {
  for (const auto& [scenario, status] : {std::pair{"get-then-del", "BUG  "},
                                         {"write-after-pause", "RISK  "},
                                         {"write-after-pause-fixed", "PASS  "}}) {
    const Ran tested = lockstep_with({"test", scenario, "--faults", "saved"});
    const Ran replayed = lockstep_with({"replay", scenario});
    EXPECT_THAT(tested.out, StartsWith(status));
    EXPECT_THAT(replayed.out, StartsWith(status));
    EXPECT_EQ(replayed.code, tested.code) << scenario;
  }
}

TEST_F(Surface, TheEntryOfARaceIsAcceptedWithItsCommas) {
  const std::string entry = "not-serializable:responses, users in POST /redeem with itself";
  Acceptance accepted;
  ASSERT_TRUE(accept_typed_risks(accepted, grammar::split_at_commas(entry + ",pause")).has_value());
  EXPECT_THAT(accepted.typed, testing::ElementsAre(entry, "pause"));
}

TEST_F(Surface, AReplayOfAFindingHasItsSavedStatus) {
  lockstep_with({"test", "redis-setnx", "--quick", "-o", path("bug")});
  lockstep_with({"test", "redis-setpx", "--quick", "--faults", "pause", "-o", path("risk")});
  EXPECT_THAT(lockstep_with({"replay", path("bug")}).out, StartsWith("BUG  "));
  EXPECT_THAT(lockstep_with({"replay", path("risk")}).out, StartsWith("RISK  "));
}

TEST_F(Surface, AReplayComparesASavedRunAndWritesItsTimelineAndExports) {
  lockstep_with({"run", "write-after-pause", "-o", path("run")});
  const Ran ran = lockstep_with({"replay", path("run"), "--json", "-o", path("again"), "--export",
                                 "edn=" + path("history.edn")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_EQ(nlohmann::json::parse(ran.out).at("same"), true);
  EXPECT_EQ(content(path("again/history.jsonl")), content(path("run/history.jsonl")));
  EXPECT_THAT(content(path("history.edn")), HasSubstr(":acquire"));
}

}  // namespace
}  // namespace lockstep
