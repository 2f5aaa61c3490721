#include "bench/scoreboard/measurement.hpp"
#include "engine/named_scenarios.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class SearchVerbs : public ScratchFolder {};

TEST_F(SearchVerbs, SLOW_StrategiesAreListedAndCanBeChosen) {
  const Ran listed = lockstep_with({"list", "strategies"});
  for (const char* name : {"swarm", "random", "targeted", "guided"}) {
    EXPECT_THAT(listed.out, HasSubstr(name));
    const Ran ran = lockstep_with({"sweep", "redis-setpx", "--strategy", name, "--duration", "20s",
                                   "--runs", "40", "--faults", "pause", "--expect", "violation",
                                   "--json", "-o", path(name)});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("\"strategy\": \"" + std::string(name) + "\""));
    EXPECT_EQ(lockstep_with({"replay", path(name)}).code, ExitCode::violation);
  }
}

TEST_F(SearchVerbs, AnUnknownStrategyIsToldWithTheNearestOne) {
  const Ran ran = lockstep_with({"sweep", "redis-setpx", "--strategy", "swrm"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("did you mean \"swarm\"?"));
}

TEST_F(SearchVerbs, TheStrategyExhaustiveLeadsToExhaust) {
  EXPECT_THAT(lockstep_with({"list", "strategies"}).out, HasSubstr("exhaustive"));
  const std::vector<std::string> tail = {"--resource", "fence-all", "--set", "operations=1",
                                         "--json"};
  std::vector<std::string> sweep = {"sweep",      "redis-fence-atomic", "--strategy",
                                    "exhaustive", "--faults",           "pause,late-reply"};
  std::vector<std::string> exhaust = {"exhaust", "redis-fence-atomic", "--faults",
                                      "pause,late-reply"};
  sweep.insert(sweep.end(), tail.begin(), tail.end());
  exhaust.insert(exhaust.end(), tail.begin(), tail.end());
  const auto without_clock = [](const std::string& json) {
    return json.substr(0, json.find("\"wall_ms\""));
  };
  const Ran placed = lockstep_with(sweep);
  EXPECT_EQ(placed.code, ExitCode::met) << placed.err;
  EXPECT_EQ(without_clock(placed.out), without_clock(lockstep_with(exhaust).out));
  sweep.insert(sweep.end(), {"--runs", "10"});
  EXPECT_EQ(lockstep_with(sweep).code, ExitCode::usage);
  EXPECT_EQ(
      lockstep_with({"sweep", "redis-setpx", "--strategy", "exhaustive", "-f", "power-loss"}).code,
      ExitCode::usage);
}

TEST_F(SearchVerbs, ExhaustSaysItsBound) {
  const Ran ran = lockstep_with({"exhaust", "redis-fence-atomic", "--resource", "fence-all",
                                 "--faults", "pause,late-reply", "--set", "operations=1"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  expect_cli_golden("exhaust/bound", ran.out.substr(0, ran.out.rfind("\n\n")));
}

TEST_F(SearchVerbs, ExhaustTakesNothingForSafeThatWasNotTested) {
  const Ran brief = lockstep_with({"exhaust", "redis-setpx", "--duration", "1us"});
  EXPECT_EQ(brief.code, ExitCode::undecided) << brief.out;
  EXPECT_THAT(brief.out, testing::StartsWith("UNKNOWN  redis-setpx: "));
  EXPECT_THAT(brief.out, HasSubstr("no event at which to inject a fault"));
  const Ran other = lockstep_with({"exhaust", "redis-setpx", "--faults", "client-crash",
                                   "--property", "fenced-safety", "--json"});
  EXPECT_EQ(other.code, ExitCode::undecided) << other.out;
  EXPECT_THAT(other.out, HasSubstr("\"fenced-safety\""));
}

TEST_F(SearchVerbs, ExhaustKeepsTheViolatingRun) {
  const Ran ran = lockstep_with({"exhaust", "redis-setpx", "--faults", "pause", "--expect",
                                 "violation", "--json", "-o", path("found")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("\"property\": "));
  EXPECT_EQ(lockstep_with({"replay", path("found")}).code, ExitCode::violation);
}

TEST_F(SearchVerbs, ExhaustWritesIntoItsFolderAgain) {
  for (int i = 0; i < 2; ++i) {
    const Ran ran = lockstep_with({"exhaust", "redis-setpx", "--faults", "pause", "--expect",
                                   "violation", "-o", path("same")});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
    EXPECT_THAT(ran.err, testing::StartsWith("seed 1\n"));
  }
}

TEST_F(SearchVerbs, ExhaustRefusesWhatItCantPlace) {
  EXPECT_EQ(lockstep_with({"exhaust", "redis-setpx", "--faults", "earthquake"}).code,
            ExitCode::usage);
  EXPECT_EQ(lockstep_with({"exhaust", "redis-setpx", "--property", "beauty"}).code,
            ExitCode::usage);
}

TEST_F(SearchVerbs, SLOW_ASwarmFindsWhatNeedsTwoFaultsThatMeetOrAClockThatIsAnHourOff) {
  const ScoreOptions options{
      .strategies = {"swarm"}, .repetitions = 2, .most_runs = 400, .most_cpu = 600s};
  for (const char* name : {"clock-of-the-fifth-server", "fair-lock-purged-queue"}) {
    const NamedScenario& saved = *find_named_scenario(name);
    const auto lines = measure_scoreboard({known_bug(name, saved.scenario, saved.about.violates)},
                                          options, [](const ScoreLine&) {});
    EXPECT_EQ(lines.at(0).scores.at(0).found, 2U) << name;
  }
}

}  // namespace
}  // namespace lockstep
