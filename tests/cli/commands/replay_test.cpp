#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class Replay : public ScratchFolder {
 protected:
  /// A run that was saved, with faults in it.
  std::string saved() {
    const Ran ran = lockstep_with(
        {"run", "redis-setpx", "--faults", "pause", "--duration", "20s", "-o", path("run")});
    EXPECT_EQ(ran.err, "");
    return path("run");
  }

  void change_seed() {
    file("run/scenario.toml", "seed = 2\n" + content(path("run/scenario.toml")));
  }
};

TEST_F(Replay, ASavedRunIsTheSameAgain) {
  const Ran ran = lockstep_with({"replay", saved()});
  EXPECT_EQ(ran.code, lockstep_with({"run", path("run/scenario.toml")}).code);
  EXPECT_THAT(ran.out, StartsWith("reproduced: digest "));
}

TEST_F(Replay, ARunThatWasCutShortIsReplayedAsFarAsItWent) {
  lockstep_with({"run", "zk-seq", "--faults", "pause", "--max-events", "600", "-o", path("cut")});
  const Ran again = lockstep_with({"replay", path("cut")});
  EXPECT_EQ(again.code, ExitCode::undecided) << again.out;
  lockstep_with({"replay", path("cut"), "-o", path("again")});
  const auto cut = nlohmann::json::parse(content(path("again/outcome.json")));
  EXPECT_EQ(cut.at("stats").at("events"), 600);
  EXPECT_NE(cut.at("gave_up"), "");
}

TEST_F(Replay, AnotherSeedDivergesAndTheFirstDifferenceIsNamed) {
  saved();
  change_seed();
  const Ran ran = lockstep_with({"replay", path("run")});
  EXPECT_EQ(ran.code, ExitCode::diverged);
  EXPECT_THAT(ran.out, StartsWith("diverged"));
  EXPECT_THAT(ran.out, HasSubstr("first difference:"));
}

TEST_F(Replay, ARunThatDivergesIsStillShownStepByStep) {
  lockstep_with({"run", "write-after-pause", "-o", path("run")});
  change_seed();
  const Ran ran = lockstep_with({"replay", path("run")});
  EXPECT_EQ(ran.code, ExitCode::diverged);
  EXPECT_THAT(ran.out, HasSubstr("steps before the failure"));
}

TEST_F(Replay, JsonSaysWhetherItWasTheSame) {
  const std::string run = saved();
  EXPECT_THAT(lockstep_with({"replay", "--json", run}).out, HasSubstr("\"same\": true"));
  change_seed();
  const Ran ran = lockstep_with({"replay", "--json", run});
  EXPECT_EQ(ran.code, ExitCode::diverged);
  EXPECT_THAT(ran.out, HasSubstr("\"same\": false"));
}

TEST_F(Replay, AScenarioWithoutOutcomeHasNothingToCompareWith) {
  saved();
  std::filesystem::remove(path("run/outcome.json"));
  const Ran ran = lockstep_with({"replay", path("run/scenario.toml")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, StartsWith("error: there is no outcome.json to compare with\n"));
}

TEST_F(Replay, ABrokenOutcomeIsPlaced) {
  saved();
  file("run/outcome.json", "{\n  \"digest\": \"123\"\n}\n");
  const Ran ran = lockstep_with({"replay", path("run")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, HasSubstr("outcome.json:2:3\n"));
}

TEST_F(Replay, AFolderThatHoldsNoRunIsNamed) {
  const Ran ran = lockstep_with({"replay", path("")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, StartsWith("error: this directory has no scenario.toml and no finding\n"));
}

TEST_F(Replay, ShowsTheSameRunAndSavesItAgain) {
  const std::string run = saved();
  const Ran ran = lockstep_with({"replay", run, "-o", path("again")});
  EXPECT_THAT(ran.out, HasSubstr("redis-setpx"));
  EXPECT_EQ(content(path("run/history.pb")), content(path("again/history.pb")));
}

}  // namespace
}  // namespace lockstep
