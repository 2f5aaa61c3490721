// Every command accepts and prints the names of `lockstep list faults`, and no other spellings.
#include <nlohmann/json.hpp>

#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::vector<std::string> columns_selected_by(const std::string& faults) {
  const Ran ran = lockstep_with(
      {"matrix", "--locks", "redis-setpx", "--runs", "1", "--faults", faults, "--json"});
  const nlohmann::json result = nlohmann::json::parse(ran.out);
  std::vector<std::string> columns;
  for (const nlohmann::json& cell : result.at("rows")) columns.push_back(cell.at("fault"));
  return columns;
}

TEST(FaultNames, AFaultSelectsEachMatrixColumnThatTestsItOnce) {
  EXPECT_THAT(columns_selected_by("pause,pause"), ElementsAre("pause"));
  EXPECT_THAT(columns_selected_by("server-clock-jump"),
              ElementsAre("server-clock-forward", "server-clock-back"));
  EXPECT_THAT(columns_selected_by("small-drift"), ElementsAre("small-drift"));
}

TEST(FaultNames, TheMatrixSuggestsATestForAFaultWithoutAColumn) {
  const Ran ran = lockstep_with({"matrix", "--locks", "redlock", "--faults", "sigterm"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("lockstep test redlock --faults sigterm"));
}

TEST(FaultNames, NoCommandAcceptsASpellingOfStoredFiles) {
  for (const char* name : {"gc-pause", "delay", "loss", "crash", "G"}) {
    for (const char* command : {"test", "run", "sweep", "exhaust"}) {
      EXPECT_EQ(lockstep_with({command, "redis-setpx", "--faults", name}).code, ExitCode::usage)
          << command << " " << name;
    }
    EXPECT_EQ(lockstep_with({"matrix", "--faults", name}).code, ExitCode::usage) << name;
  }
  EXPECT_EQ(lockstep_with({"run", "redis-setpx", "--resource", "RP2"}).code, ExitCode::usage);
}

TEST(FaultNames, AKindWithTwoNamesLeadsToBoth) {
  EXPECT_THAT(lockstep_with({"run", "redis-setpx", "--faults", "crash"}).err,
              HasSubstr("client-crash or server-restart"));
}

}  // namespace
}  // namespace lockstep
