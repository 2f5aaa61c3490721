// Locks of other people: judged as ours are, and contained when they break the rules.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/sanitized.hpp"
#include "tests/sdk/command.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

constexpr const char* pauses = " --faults pause ";

TEST(PlugIn, IsListedWithWhatItClaims) {
  const Said said = with_plugin("template_redis", "list", "locks -v");
  EXPECT_EQ(said.code, 0) << said.text;
  EXPECT_THAT(said.text, HasSubstr("my-lock"));
}

TEST(PlugIn, IsFoundThroughTheEnvironment) {
  const Said said = shell(std::string("LOCKSTEP_PLUGIN=") + LOCKSTEP_PLUGINS +
                          "/libtemplate_redis.so " + LOCKSTEP_PROGRAM + " run my-lock");
  EXPECT_EQ(said.code, 0) << said.text;
}

TEST(PlugIn, SLOW_EveryTemplateIsSafeInCalmAndHasAGap) {
  for (const auto& [library, fault] :
       {std::pair("template_redis", "pause"), std::pair("template_zookeeper", "pause"),
        std::pair("template_etcd", "pause"), std::pair("template_sql", "server-restart"),
        std::pair("template_raft", "pause"),
        std::pair("template_own_server", "server-restart")}) {
    const Said calm = with_plugin(library, "sweep", "my-lock --runs 30 --faults none");
    EXPECT_EQ(calm.code, 0) << library << "\n" << calm.text;
    const std::string hunt = std::string("my-lock --runs 60 --expect violation --faults ") + fault;
    const Said found = with_plugin(library, "sweep", hunt);
    EXPECT_EQ(found.code, 0) << library << "\n" << found.text;
  }
}

TEST(PlugIn, AWorkloadAFaultAndAModelAreAddedToo) {
  const Said workload = with_plugin("template_workload", "run", "redis-setpx -w my-lock");
  EXPECT_EQ(workload.code, 0) << workload.text;
  const Said fault = with_plugin("template_fault", "run", "redis-setpx-lease --faults my-lock");
  EXPECT_EQ(fault.code, 0) << fault.text;
  EXPECT_THAT(fault.text, HasSubstr("my-lock"));
  EXPECT_THAT(with_plugin("template_model", "list", "models").text, HasSubstr("my-lock"));
}

TEST(PlugIn, AModelKeepsTheNamesOfItsOperationsThoughLocksHaveThemToo) {
  const std::string file = testing::TempDir() + "/lockstep-turnstile.csv";
  const auto check = [&](const std::string& rows) {
    shell("printf '%s\\n' process,type,f 1,invoke,enter 1,ok,enter " + rows + " >" + file);
    return with_plugin("template_model", "check", "--model my-lock " + file);
  };
  const Said left = check("1,invoke,leave 1,ok,leave");
  EXPECT_EQ(left.code, 0) << left.text;
  const Said both = check("2,invoke,enter 2,ok,enter");
  EXPECT_EQ(both.code, 1) << both.text;
  EXPECT_THAT(both.text, HasSubstr("is occupied"));
  std::filesystem::remove(file);
}

TEST(PlugIn, ASweepGivesTheSameDigestWithAnyNumberOfWorkers) {
  const std::string line = std::string("my-lock --runs 40 --json") + pauses;
  const auto digest = [](const Said& said) {
    return said.text.substr(said.text.find("\"digest\""), 30);
  };
  const Said one = with_plugin("template_redis", "sweep", line + "-j 1");
  const Said two = with_plugin("template_redis", "sweep", line + "-j 3");
  EXPECT_THAT(one.text, HasSubstr("\"digest\""));
  EXPECT_EQ(digest(one), digest(two));
}

TEST(PlugIn, ARunIsKeptAndReplayed) {
  const auto folder = std::filesystem::path(testing::TempDir()) / "lockstep-plug-in-run";
  std::filesystem::remove_all(folder);
  const std::string seed = std::string("my-lock --swarm --seed 1 --expect violation") + pauses;
  const Said ran = with_plugin("template_redis", "run", seed + "-o " + folder.string());
  EXPECT_THAT(ran.text, testing::ContainsRegex("lockstep replay[ \\\n]+--plugin"));
  EXPECT_TRUE(std::filesystem::exists(folder / "timeline.html"));
  EXPECT_THAT(with_plugin("template_redis", "replay", folder.string()).text,
              HasSubstr("reproduced: digest"));
  const Said told = with_plugin("template_redis", "replay", folder.string());
  EXPECT_THAT(told.text, HasSubstr("BUG  my-lock: "));
  std::filesystem::remove_all(folder);
}

TEST(PlugIn, SLOW_AViolationIsMadeSmall) {
  const auto folder = std::filesystem::path(testing::TempDir()) / "lockstep-plug-in-shrunk";
  std::filesystem::remove_all(folder);
  const std::string seed =
      std::string("my-lock --swarm --seed 1 --expect violation -c 3 -d 20s") + pauses;
  with_plugin("template_redis", "run", seed + "-o " + (folder / "run").string());
  const Said shrunk =
      with_plugin("template_redis", "shrink",
                  (folder / "run").string() + " -q -o " + (folder / "small").string());
  EXPECT_LE(shrunk.code, 1) << shrunk.text;
  const Said small =
      with_plugin("template_redis", "run",
                  (folder / "small" / "scenario.toml").string() + " -v --expect violation");
  EXPECT_EQ(small.code, 0) << shrunk.text << small.text;
  EXPECT_THAT(small.text, HasSubstr("counter, 2 clients"));
  std::filesystem::remove_all(folder);
}

// The same code, built in and as a plug-in.
TEST(PlugIn, RunsAsTheBuiltInLockOfTheSameCodeDoes) {
  const auto digest = [](const Said& said) {
    return said.text.substr(said.text.find("\"digest\""), 30);
  };
  const std::string line = std::string(" --runs 30 --json -q") + pauses;
  const Said built_in = shell(std::string(LOCKSTEP_PROGRAM) + " sweep redis-setpx" + line);
  const Said plugged_in = with_plugin("mischief", "sweep", "redis-twin" + line);
  EXPECT_THAT(built_in.text, HasSubstr("\"digest\""));
  EXPECT_EQ(digest(built_in), digest(plugged_in));
  const auto properties = [](const Said& said) {
    return said.text.substr(said.text.find("\"properties\""));
  };
  EXPECT_THAT(properties(built_in), HasSubstr("\"per_hold\""));
  EXPECT_EQ(properties(built_in), properties(plugged_in));
}

// What does not fit

TEST(PlugIn, AFileThatIsNoneIsRefused) {
  const Said said = shell(std::string(LOCKSTEP_PROGRAM) + " run --plugin /bin/sh my-lock");
  EXPECT_EQ(said.code, 65) << said.text;
  EXPECT_THAT(said.text, HasSubstr("this file is not a Lockstep plugin"));
}

TEST(PlugIn, OneOfAnotherBuildIsRefusedBeforeItsCodeRuns) {
  const auto copy = std::filesystem::path(testing::TempDir()) / "libstale.so";
  const std::string original = std::string(LOCKSTEP_PLUGINS) + "/libmischief.so";
  const Said made = shell("sed 's/headers ................/headers 0123456789abcdef/' " + original +
                          " > " + copy.string());
  ASSERT_EQ(made.code, 0) << made.text;
  const Said said =
      shell(std::string(LOCKSTEP_PROGRAM) + " run --plugin " + copy.string() + " obedient");
  EXPECT_EQ(said.code, 65);
  EXPECT_THAT(said.text, HasSubstr("this plugin was built for a different version of Lockstep"));
  EXPECT_THAT(said.text, HasSubstr("headers 0123456789abcdef"));
  const Said other = shell("sed -E 's/(gcc|clang) [0-9]+, headers/gcc 99, headers/' " + original +
                           " > " + copy.string() + " && " + LOCKSTEP_PROGRAM + " run --plugin " +
                           copy.string() + " obedient");
  EXPECT_EQ(other.code, 65);
  EXPECT_THAT(other.text, HasSubstr("gcc 99"));
  EXPECT_THAT(other.text, HasSubstr("rebuild the plugin with this version's headers and compiler"));
  std::filesystem::remove(copy);
}

TEST(PlugIn, ANameThatIsTakenIsRefused) {
  const std::string twice = std::string("--plugin ") + LOCKSTEP_PLUGINS + "/libtemplate_etcd.so";
  const Said said = with_plugin("template_redis", "list", twice);
  EXPECT_EQ(said.code, 65);
  EXPECT_THAT(said.text, HasSubstr("the lock \"my-lock\" has a name that is already in use"));
}

// What breaks the rules

Said mischief(const std::string& arguments) {
  return with_plugin("mischief", "run", arguments);
}

TEST(Mischief, AnObedientLockIsNotAccused) {
  const Said said = mischief("obedient");
  EXPECT_EQ(said.code, 0) << said.text;
}

TEST(Mischief, RandIsCaughtWithTheFirstDifference) {
  const Said said = mischief("draws-from-rand");
  EXPECT_EQ(said.code, 3) << said.text;
  EXPECT_THAT(said.text, HasSubstr("may call rand"));
  EXPECT_THAT(said.text, HasSubstr("first"));
  EXPECT_THAT(said.text, HasSubstr("in the other run at"));
}

TEST(Mischief, ASweepThatDivergedIsNoPassForMachinesEither) {
  const auto junit = std::filesystem::path(testing::TempDir()) / "lockstep-diverged.xml";
  const Said said = with_plugin("mischief", "sweep",
                                "draws-from-rand -n 2 --faults none --junit " + junit.string());
  EXPECT_EQ(said.code, 3) << said.text;
  std::ostringstream xml;
  xml << std::ifstream(junit).rdbuf();
  EXPECT_THAT(xml.str(), HasSubstr("tests=\"1\" failures=\"0\" skipped=\"0\" errors=\"1\""));
  EXPECT_THAT(xml.str(), HasSubstr("<error message=\"2 runs diverged; seed 1: two runs"));
  std::filesystem::remove(junit);
}

TEST(Mischief, TheWallClockIsCaught) {
  const Said said = mischief("reads-the-clock");
  EXPECT_EQ(said.code, 3) << said.text;
  EXPECT_THAT(said.text, HasSubstr("read a clock outside Env"));
}

TEST(Mischief, StateAcrossRunsIsCaught) {
  const Said said = mischief("keeps-state");
  EXPECT_EQ(said.code, 3) << said.text;
  EXPECT_THAT(said.text, testing::ContainsRegex("keep[ \n]+state between runs"));
}

TEST(Mischief, AThrowIsABug) {
  const Said said = mischief("throws");
  EXPECT_EQ(said.code, 1) << said.text;
  EXPECT_THAT(said.text, HasSubstr("the release has thrown"));
  EXPECT_EQ(mischief("throws-no-exception").code, 1);
}

TEST(Mischief, ACrashIsToldWithItsLastWords) {
  const Said said = mischief("crashes");
  EXPECT_EQ(said.code, 1) << said.text;
  EXPECT_THAT(said.text, testing::ContainsRegex("mine.cpp:7: an[ \n]+assertion"));
}

/// Checks that the run is inconclusive, and compares the reason with a golden file.
void expect_gives_up(const std::string& lock, const std::string& limit) {
  const Said said = mischief(lock + " --json -q " + limit);
  EXPECT_EQ(said.code, 2) << said.text;
  expect_golden("sdk/gave_up/" + lock, json_of(said).at("gave_up").get<std::string>());
}

TEST(Mischief, WhatNeverReturnsIsGivenUp) {
  expect_gives_up("never-returns", "--max-cpu 1");
}

TEST(Mischief, WhatSleepsWithoutUsingTheProcessorIsGivenUp) {
  expect_gives_up("sleeps", "--max-wait 1");
}

TEST(Mischief, WhatPrintsForEverIsGivenUp) {
  expect_gives_up("prints", "");
}

TEST(Mischief, AFloodIsGivenUpAfterTheEventsThatItMayUse) {
  expect_gives_up("floods", "--max-events 200000");
}

TEST(Mischief, ALeakIsGivenUpAfterTheMemoryThatItMayUse) {
#if LOCKSTEP_SANITIZED
  GTEST_SKIP() << "sanitizers map more memory than any limit";
#endif
  expect_gives_up("leaks", "--max-memory 256");
}

TEST(Mischief, EndsNoEnvelope) {
  const Said measured =
      with_plugin("mischief", "envelope",
                  "crashes --x pause=0..2s --y clock-drift=0..10% --runs 1 --columns 2 --json -q");
  EXPECT_EQ(measured.code, 70) << measured.text;
  const nlohmann::json columns = json_of(measured).at("columns");
  ASSERT_EQ(columns.size(), 2U);
  for (const nlohmann::json& column : columns) {
    ASSERT_EQ(column.at("stretches").size(), 1U);
    EXPECT_EQ(column.at("stretches").at(0).at("state"), "undecided");
  }
}

TEST(Mischief, IsToldByTheExitCodesOfEnvelopes) {
  for (const auto& [lock, code, what] :
       {std::tuple("throws", 70, "the release has thrown"),
        std::tuple("draws-from-rand", 3, "could not be reproduced: seed 1"),
        std::tuple("floods --max-events 20000", 2, "gave up after 20000 events")}) {
    const Said measured = with_plugin(
        "mischief", "envelope",
        std::string(lock) + " -d 20s --x pause=0..2s --y clock-drift=0..10% --runs 1 --columns 1");
    EXPECT_EQ(measured.code, code) << measured.text;
    EXPECT_THAT(measured.text, HasSubstr(what));
    EXPECT_THAT(measured.text, HasSubstr("unknown from 0% to 10%"));
  }
}

/// Sweeps without faults, checks the exit code, and returns the summary.
nlohmann::json mischief_sweep(const std::string& arguments, int code) {
  const Said said = with_plugin("mischief", "sweep", arguments + " --faults none --json -q");
  EXPECT_EQ(said.code, code) << said.text;
  return json_of(said);
}

TEST(Mischief, ASweepGoesOnAndTellsTheFirstSeed) {
  const nlohmann::json crashing = mischief_sweep("crashes --runs 8", 1);
  EXPECT_EQ(crashing.at("failures"), 8);
  EXPECT_EQ(crashing.at("first_failure_seed"), 1);
  EXPECT_EQ(mischief_sweep("keeps-state --runs 8", 3).at("diverged"), 8);
  EXPECT_EQ(mischief_sweep("sleeps --runs 4 -j 4 --max-wait 1", 2).at("given_up"), 4);
}

TEST(Mischief, OtherRunsAreJudgedAllTheSame) {
  const Said said =
      with_plugin("mischief", "sweep", "crashes-in-some-runs --runs 30 --faults none --json -q");
  EXPECT_EQ(said.code, 1) << said.text;
  const auto count = [&](const std::string& name, std::size_t from) {
    const std::size_t at = said.text.find("\"" + name + "\": ", from);
    return at == std::string::npos ? -1 : std::stoi(said.text.substr(at + name.size() + 4));
  };
  const int failures = count("failures", 0);
  EXPECT_GT(failures, 0) << said.text;
  EXPECT_LT(failures, 30);
  EXPECT_EQ(count("holds", said.text.find("\"belief-exclusion\"")), 30 - failures) << said.text;
}

TEST(Mischief, SLOW_EveryKindOfItEndsItsOwnRunsAlone) {
  for (const auto& [line, code] :
       {std::pair("throws", 1), std::pair("throws-no-exception", 1),
        std::pair("never-returns --max-cpu 1", 2), std::pair("floods --max-events 20000", 2),
        std::pair("prints", 2), std::pair("draws-from-rand", 3), std::pair("reads-the-clock", 3)}) {
    EXPECT_EQ(mischief_sweep(std::string(line) + " --runs 2", code).at("runs"), 2) << line;
  }
}

}  // namespace
}  // namespace lockstep
