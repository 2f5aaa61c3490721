#include "engine/sweep/progress_line.hpp"
#include "tests/cli/ctrl_c.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class Sweep : public ScratchFolder {
 protected:
  /// Calm, unless faults are named.
  static Ran sweep(std::vector<std::string> more = {}) {
    std::vector<std::string> args = {"sweep", "redis-setpx", "--duration", "5s"};
    if (std::find(more.begin(), more.end(), "--runs") == more.end()) {
      args.insert(args.end(), {"--runs", "20"});
    }
    if (std::find(more.begin(), more.end(), "--faults") == more.end()) {
      args.insert(args.end(), {"--faults", "none"});
    }
    args.insert(args.end(), more.begin(), more.end());
    return lockstep_with(args);
  }
};

/// Without the one line that a clock decides.
std::string without_wall(const std::string& json) {
  const std::size_t at = json.find("\"wall_ms\"");
  return json.substr(0, at) + json.substr(json.find('\n', at));
}

TEST_F(Sweep, CalmSeedsMeetTheirExpectation) {
  const Ran ran = sweep({"-v"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(ran.out, HasSubstr("20"));
  EXPECT_EQ(ran.err, "seeds 1 to 20\n");
}

TEST_F(Sweep, TheNumberOfWorkersDoesNotShow) {
  const Ran one = sweep({"--json", "--faults", "pause", "--workers", "1"});
  const Ran two = sweep({"--json", "--faults", "pause", "--workers", "2"});
  EXPECT_THAT(one.out, HasSubstr("\"runs\": 20"));
  EXPECT_EQ(without_wall(one.out), without_wall(two.out));
}

TEST_F(Sweep, ABudgetEndsIt) {
  const Ran ran = sweep({"--runs", "1000000000", "--budget", "1ms", "--json"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("\"interrupted\": false"));
  EXPECT_EQ(sweep({"--budget", "soon"}).code, ExitCode::usage);
}

TEST_F(Sweep, AShardRunsItsSeedsOnly) {
  const Ran ran = sweep({"--shard", "2/3", "--json"});
  EXPECT_THAT(ran.err, HasSubstr("seeds 1 to 20, shard 2 of 3 (--shard)"));
  EXPECT_THAT(ran.out, HasSubstr("\"runs\": 7"));  // 2, 5, 8, 11, 14, 17, 20
  EXPECT_EQ(sweep({"--shard", "4/3"}).code, ExitCode::usage);
}

TEST_F(Sweep, TheFirstViolationIsKept) {
  const Ran ran =
      lockstep_with({"sweep", "redis-setpx", "--duration", "60s", "--runs", "30", "--faults",
                     "pause", "--expect", "violation", "-o", path("found")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(names("found"), testing::IsSupersetOf({"scenario.toml", "sweep.json",
                                                     "failure.1.toml", "finding.pause.html"}));
  const std::string page = content(path("found/index.html"));
  EXPECT_THAT(page, testing::HasSubstr("href=\"finding.pause.html\""));
  EXPECT_THAT(page, testing::HasSubstr("<code>belief-exclusion</code>"));
  EXPECT_THAT(lockstep_with({"replay", path("found")}).out, testing::StartsWith("reproduced"));
}

TEST_F(Sweep, ALockThatCanGuardItsDataIsToldSoWhereUpdatesAreLost) {
  const auto said = [&](const std::string& resource) {
    return lockstep_with({"sweep", "pg-xact", "--runs", "20", "--resource", resource, "--no-shrink",
                          "-v", "-o", path(resource)})
        .out;
  };
  EXPECT_THAT(said("unfenced"), HasSubstr("(add --resource same-store)"));
  lockstep_with({"run", path("unfenced/scenario.toml"), "-o", path("one")});
  EXPECT_THAT(content(path("one/timeline.html")),
              HasSubstr("in the same transaction as each write. With this change"));
  EXPECT_THAT(said("same-store"), testing::ContainsRegex("PASS +no-lost-update"));
}

TEST_F(Sweep, CtrlCKeepsAndPrintsWhatWasFound) {
  std::ostringstream out;
  CtrlCAtTheFirstWord buffer;
  std::ostream err(&buffer);
  Terminal terminal{out, err};
  terminal.err_is_terminal = true;
  const ExitCode code = run_cli({"sweep", "redis-setpx", "--duration", "2s", "--runs", "100000000",
                                 "--json", "-o", path("kept"), "--junit", path("junit.xml")},
                                terminal);
  EXPECT_EQ(code, ExitCode::interrupted);
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("<error message=\"interrupted after "));
  EXPECT_THAT(out.str(), HasSubstr("\"interrupted\": true"));
  EXPECT_THAT(content(path("kept/sweep.json")), HasSubstr("\"interrupted\": true"));
}

TEST_F(Sweep, ThatIsToldOfNoFaultsTriesAllThatARightLockBears) {
  const Ran ran = lockstep_with({"sweep", "redis-setpx", "-n", "40"});
  EXPECT_EQ(ran.code, ExitCode::violation) << "work that is longer than its lease breaks it";
  EXPECT_EQ(run_json({"sweep", "redis-setpx", "-n", "1"}).at("faults"),
            nlohmann::json::array({"default"}));
  expect_cli_golden("sweep/default_faults", mask_numbers(ran.out));
  const Ran both = lockstep_with({"sweep", "redis-setpx", "--faults", "none,pause"});
  EXPECT_EQ(both.code, ExitCode::usage);
  expect_cli_golden("sweep/none_with_other_faults", both.err);
}

TEST_F(Sweep, WithoutFaultsItSaysThatLittleWasTried) {
  const auto heading = [](const Ran& ran) { return mask_numbers(paragraphs_in(ran.out).at(1)); };
  expect_cli_golden("sweep/heading_without_faults", heading(sweep()));
  expect_cli_golden("sweep/heading_with_faults", heading(sweep({"--faults", "pause"})));
}

TEST_F(Sweep, FaultsThatMeetNoHoldAreNoPass) {
  const auto brief = [&](const std::string& expect) {
    return lockstep_with({"sweep", "redis-setpx", "--faults", "pause", "--duration", "1ms", "-n",
                          "5", "--expect", expect, "--junit", path("junit.xml")});
  };
  const Ran safe = brief("safe");
  EXPECT_EQ(safe.code, ExitCode::undecided);
  expect_cli_golden("sweep/no_fault_in_hold", mask_numbers(safe.out));
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("skipped=\"0\" errors=\"1\""));
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("no fault occurred while the lock"));
  EXPECT_EQ(brief("violation").code, ExitCode::undecided);
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("<error message=\"no fault occurred"));
}

TEST_F(Sweep, AShardWithoutSeedsIsNoErrorAndTellsSo) {
  const Ran ran = lockstep_with(
      {"sweep", "redis-setpx", "-n", "1", "--shard", "2/2", "--junit", path("junit.xml")});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_THAT(ran.out, HasSubstr("this shard has no seeds, because there are more shards"));
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("tests=\"1\" failures=\"0\" skipped=\"1\""));
}

TEST_F(Sweep, FlagsThatWouldDoNothingAreRefused) {
  const Ran placed = sweep({"--max-faults", "2"});
  EXPECT_EQ(placed.code, ExitCode::usage);
  const Ran every = sweep({"--fault-every", "5s"});
  EXPECT_EQ(every.code, ExitCode::usage);
  expect_cli_golden("sweep/useless_flags", placed.err + every.err);
}

/// Removes a folder when the seeds are told.
class RemovesAFolder : public std::stringbuf {
 public:
  explicit RemovesAFolder(std::string folder) : folder_(std::move(folder)) {}

 protected:
  int sync() override {
    std::filesystem::remove_all(folder_);
    std::ofstream(folder_) << "A file cannot contain the report.";
    return 0;
  }

 private:
  std::string folder_;
};

TEST_F(Sweep, AFileThatCantBeWrittenLosesNoResult) {
  std::filesystem::create_directory(path("gone"));
  std::ostringstream out;
  RemovesAFolder buffer(path("gone"));
  std::ostream err(&buffer);
  const ExitCode code = run_cli({"sweep", "redis-setpx", "--faults", "none", "--duration", "5s",
                                 "--runs", "20", "-v", "--junit", path("gone/junit.xml")},
                                Terminal{out, err});
  EXPECT_EQ(code, ExitCode::bad_file);
  EXPECT_THAT(out.str(), testing::StartsWith("PASS"));
  EXPECT_THAT(buffer.str(), HasSubstr("is not a directory"));
}

TEST_F(Sweep, WhereNothingCanBeWrittenNothingIsRun) {
  for (const auto& [flag, name] :
       {std::pair("--junit", "/proc/lockstep.xml"), std::pair("--export", "junit=/proc/x.xml"),
        std::pair("-o", "/proc/lockstep"), std::pair("--junit", "/proc/at/all.xml")}) {
    const Ran ran = sweep({"--runs", "1000000000", flag, name});
    EXPECT_EQ(ran.code, ExitCode::bad_file) << flag;
    EXPECT_THAT(ran.err, testing::StartsWith("error: ")) << "no progress comes before it: " << flag;
    EXPECT_EQ(ran.out, "") << flag;
  }
}

TEST_F(Sweep, JUnitsFileMayLieInTheFolderOfTheRun) {
  const auto sweep_into = [&] {
    return sweep({"-o", path("kept"), "--junit", path("kept/junit.xml")});
  };
  EXPECT_EQ(sweep_into().code, ExitCode::met);
  EXPECT_EQ(sweep_into().code, ExitCode::met) << "again, over what the first one wrote";
  EXPECT_THAT(content(path("kept/junit.xml")), HasSubstr("<testsuite"));
  const Ran lost = sweep({"-o", path("kept"), "--export", "junit=" + path("kept/junit.xml")});
  EXPECT_EQ(lost.code, ExitCode::usage);
  EXPECT_THAT(lost.err, HasSubstr("--export junit puts it there, as junit.xml"));
}

TEST(ProgressLine, TellsRunsSpeedViolationsStatesAndWhatIsLeft) {
  SweepResult so_far;
  so_far.runs = 1000;
  so_far.simulated = 3600s;
  so_far.states = 24'137;
  so_far.properties = {{"belief-exclusion", {}}};
  so_far.properties.front().second.violated = 31;
  EXPECT_EQ(progress_line(so_far, {.runs = 5200, .before = 200, .budget = {}}, 2s),
            "1,200 of 5,200 runs, 500 runs/s, 60 min 0 s simulated, belief-exclusion 31, "
            "24,137 states, 8 s left");
}

TEST_F(Sweep, StatesAreCountedForPlainLinesTooAndChangeNothing) {
  const Ran counted = sweep({"--json", "--faults", "pause"});
  const Ran quiet = sweep({"--json", "--faults", "pause", "-q"});
  EXPECT_EQ(without_wall(counted.out), without_wall(quiet.out));
}

TEST_F(Sweep, WrongUsageIsToldBeforeAnyRun) {
  EXPECT_EQ(sweep({"--runs", "0"}).code, ExitCode::usage);
  EXPECT_EQ(sweep({"--faults", "nothing-like-it"}).code, ExitCode::usage);
}

}  // namespace
}  // namespace lockstep
