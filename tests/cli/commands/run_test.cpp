#include "formats/history/detect.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::IsSupersetOf;
using testing::StartsWith;

class Run : public ScratchFolder {
 protected:
  /// A short run, calm unless the arguments say otherwise.
  static Ran run(std::vector<std::string> more = {}) {
    std::vector<std::string> args = {"run", "redis-setpx", "--duration", "5s"};
    args.insert(args.end(), more.begin(), more.end());
    return lockstep_with(args);
  }
  static std::string usage_error(const std::vector<std::string>& more) {
    const Ran ran = run(more);
    EXPECT_EQ(ran.code, ExitCode::usage);
    EXPECT_EQ(ran.out, "");
    return ran.err;
  }
};

TEST_F(Run, ACalmRunMeetsItsExpectation) {
  const Ran ran = run();
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(ran.out, HasSubstr("redis-setpx"));
  EXPECT_EQ(ran.err, "");
}

TEST_F(Run, TheSameCommandGivesTheSameWords) {
  EXPECT_EQ(run({"--faults", "pause"}).out, run({"--faults", "pause"}).out);
}

TEST_F(Run, AFolderHoldsTheWholeRun) {
  const Ran ran = run({"-o", path("run")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(names("run"),
              IsSupersetOf({"history.jsonl", "history.pb", "outcome.json", "scenario.toml"}));
  const auto jsonl = read_history_file(path("run/history.jsonl"));
  const auto proto = read_history_file(path("run/history.pb"));
  ASSERT_TRUE(jsonl) << jsonl.error().text;
  ASSERT_TRUE(proto) << proto.error().text;
  EXPECT_EQ(jsonl->history, proto->history);
  EXPECT_GT(jsonl->history.size(), 10u);
}

TEST_F(Run, ASavedScenarioRunsTheSame) {
  ASSERT_EQ(run({"--faults", "pause,server-clock-jump", "-o", path("a")}).err, "");
  lockstep_with({"run", path("a/scenario.toml"), "-o", path("b")});
  EXPECT_EQ(content(path("a/scenario.toml")), content(path("b/scenario.toml")));
  EXPECT_EQ(content(path("a/history.pb")), content(path("b/history.pb")));
}

/// What a reader needs so as to see why a lease ended too early is in no record: it is told from
/// the messages, although nobody asked for a folder.
TEST_F(Run, WhoWasElectedAndWhoChangedALeaseAreToldWithoutAFolder) {
  for (const std::string name : {"the-deposed-leaders-axe", "repair-that-kills", "key-by-build"}) {
    expect_cli_golden("run/" + name, lockstep_with({"run", name}).out);
  }
}

TEST_F(Run, JsonIsTheOutcome) {
  const Ran ran = run({"--json"});
  EXPECT_THAT(ran.out, StartsWith("{"));
  EXPECT_THAT(ran.out, HasSubstr("\"digest\": \""));
  EXPECT_THAT(ran.out, HasSubstr("\"verdicts\": ["));
}

TEST_F(Run, AnExpectedViolationThatIsNotFoundExitsWith1) {
  EXPECT_EQ(run({"--expect", "violation"}).code, ExitCode::violation);
}

std::string below_evidence(const std::string& report) {
  return report.substr(report.find("\nRisks ") + 1);
}

TEST_F(Run, ASavedScenarioFailsOnItsDamageAndItsFixSaysWhyItStillFails) {
  const Ran bug = lockstep_with({"run", "ninety-second-packet"});
  EXPECT_EQ(bug.code, ExitCode::violation);
  expect_cli_golden("run/exit_code_of_bug", below_evidence(bug.out));
  const Ran fixed = lockstep_with({"run", "get-then-del-fixed"});
  EXPECT_EQ(fixed.code, ExitCode::violation);
  expect_cli_golden("run/exit_code_of_fix", below_evidence(fixed.out));
}

TEST_F(Run, AFixIsNotSaidToWorkWhereThatIsUndecided) {
  const Ran cut = lockstep_with({"run", "write-after-pause-fixed", "--max-events", "290"});
  EXPECT_EQ(cut.code, ExitCode::undecided);
  expect_cli_golden("run/undecided_fix", cut.out);
}

TEST_F(Run, UnknownNamesGetTheNearestOnes) {
  expect_cli_golden(
      "run/unknown_names",
      lockstep_with({"run", "write-after-pauze"}).err + lockstep_with({"run", "redis-setpz"}).err +
          usage_error({"--faults", "pauze"}) + usage_error({"--workload", "countr"}) +
          usage_error({"--set", "leese=10s"}) + usage_error({"--resource", "RP7"}) +
          usage_error({"--clinets", "3"}));
}

TEST_F(Run, WrongValuesAreNamed) {
  expect_cli_golden("run/invalid_values",
                    usage_error({"--set", "lease=-10s"}) + usage_error({"--set", "lease"}) +
                        usage_error({"--seed", "-1"}) + usage_error({"--duration", "60"}));
  EXPECT_THAT(usage_error({"--clients", "0"}), HasSubstr("clients"));
  EXPECT_THAT(usage_error({"--expect", "miracles"}), HasSubstr("--expect"));
}

TEST_F(Run, ExportsGoWhereTheyAreAskedTo) {
  const std::string folder = path("kept");
  const Ran ran = run({"-q", "-o", folder, "--export", "perfetto", "--export", "text", "--export",
                       "shiviz=" + path("elsewhere.log")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(names("kept"), IsSupersetOf({"perfetto.json", "report.txt"}));
  EXPECT_THAT(content(path("elsewhere.log")), StartsWith("(?<event>.*)"));
  EXPECT_EQ(run({"-q", "-o", folder}).code, ExitCode::met) << "a folder of ours is written again";
  EXPECT_FALSE(std::filesystem::exists(path("kept/perfetto.json")));
}

TEST_F(Run, TwoExportsToOneFileAreRefused) {
  const std::string file = path("report");
  EXPECT_EQ(run({"--export", "junit=" + file, "--export", "sarif=" + file}).code, ExitCode::usage);
}

TEST_F(Run, AnExportThatHasNoPlaceOrNoSenseIsRefused) {
  const Ran sweep = lockstep_with({"sweep", "redis-setpx", "--export", "shiviz=x"});
  EXPECT_EQ(sweep.code, ExitCode::usage);
  expect_cli_golden("run/invalid_exports", usage_error({"--export", "perfetto"}) +
                                               usage_error({"--export", "perfeto=x"}) + sweep.err);
}

TEST_F(Run, AWrongCommandLeavesNoFolder) {
  usage_error({"--set", "lease=-10s", "-o", path("run")});
  EXPECT_THAT(names(), IsEmpty());
}

TEST_F(Run, AFolderWithOtherFilesIsRefusedBeforeTheRun) {
  std::filesystem::create_directory(path("home"));
  file("home/letter.txt", "dear");
  expect_cli_golden("run/foreign_directory", usage_error({"-o", path("home")}));
  EXPECT_THAT(names("home"), ElementsAre("letter.txt"));
}

class ScenarioFiles : public ScratchFolder {
 protected:
  Ran run_file(const std::string& text) {
    return lockstep_with({"run", file("night.toml", text), "-o", path("run")});
  }
  std::string error_of(const std::string& text) {
    const Ran ran = run_file(text);
    EXPECT_EQ(ran.code, ExitCode::bad_file);
    EXPECT_EQ(ran.out, "");
    EXPECT_THAT(names(), ElementsAre("night.toml"));
    return ran.err;
  }
  std::string at(const std::string& place) const { return "  " + path("night.toml") + place; }
};

TEST_F(ScenarioFiles, AnUnknownFaultIsShownInItsLine) {
  expect_cli_golden("run/unknown_fault_in_file", error_of("lock = \"redis-setpx\"\n"
                                                          "[[faults]]\n"
                                                          "kind = \"pauze\"\n"
                                                          "targets = [\"client-1\"]\n"
                                                          "at = \"1s\"\n"));
}

TEST_F(ScenarioFiles, AnUnknownLockIsPlaced) {
  EXPECT_THAT(error_of("clients = 3\nlock = \"redis-setpz\""), HasSubstr(at(":2:8\n")));
}

TEST_F(ScenarioFiles, ANegativeLeaseIsPlaced) {
  expect_cli_golden("run/negative_lease_in_file",
                    error_of("lock = \"redis-setpx\"\n[lock_settings]\nlease = \"-10s\"\n"));
}

TEST_F(ScenarioFiles, AnUnknownNodeIsPlaced) {
  EXPECT_THAT(error_of("lock = \"redis-setpx\"\n[[faults]]\nkind = \"pause\"\n"
                       "targets = [\"client-77\"]\nat = \"1s\"\n"),
              HasSubstr(at(":4:12\n")));
}

TEST_F(ScenarioFiles, WhatIsNotTomlIsPlaced) {
  EXPECT_THAT(error_of("lock = redis\n"), HasSubstr(at(":1:8\n")));
  EXPECT_THAT(error_of(std::string("\x01\x02\x03", 3)), HasSubstr(at(":1:1\n")));
}

TEST_F(ScenarioFiles, AnAbsentFileIsNamed) {
  const Ran ran = lockstep_with({"run", path("absent.toml")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  expect_cli_golden("run/missing_file", ran.err);
}

}  // namespace
}  // namespace lockstep
