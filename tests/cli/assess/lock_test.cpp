// `lockstep test` on built-in locks: statuses, exit codes, accepted risks and reports.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;
using Words = std::vector<std::string>;

/// The number of runs ends these tests, so that they do not depend on the machine's speed.
Words test_of(Words args) {
  args.insert(args.begin(), "test");
  args.insert(args.end(), {"--budget", "1h", "--runs", "300"});
  return args;
}

Words ids_of(const nlohmann::json& result, const std::string& kind) {
  Words ids;
  for (const nlohmann::json& finding : result.at("findings")) {
    if (finding.at("kind") == kind) ids.push_back(finding.at("id"));
  }
  return ids;
}

/// The faults whose row has this result.
Words rows_with(const nlohmann::json& result, const std::string& kind) {
  Words faults;
  for (const nlohmann::json& row : result.at("results")) {
    if (row.at("kind") == kind) faults.push_back(row.at("fault"));
  }
  return faults;
}

class TestCommand : public ScratchFolder {};

TEST_F(TestCommand, SLOW_RedlockIsARiskThatFencingFixes) {
  const nlohmann::json result = run_json(test_of({"redlock"}));
  EXPECT_EQ(result.at("status"), "risk");
  const nlohmann::json& first = result.at("findings").at(0);
  EXPECT_EQ(first.at("id"), "pause");
  EXPECT_THAT(first.at("fix").at("text").get<std::string>(), HasSubstr("fencing"));
  EXPECT_EQ(first.at("fix").at("verified"), true);
  EXPECT_EQ(first.at("fix").at("command"), "lockstep test zk-seq --resource fence-all");
}

TEST_F(TestCommand, SLOW_AFencedLockHasNoRiskFromAPause) {
  const Words args =
      test_of({"redis-fence-atomic", "--resource", "fence-all", "--accept", "risks"});
  const nlohmann::json result = run_json(args);
  EXPECT_EQ(result.at("status"), "pass");
  EXPECT_THAT(ids_of(result, "risk"), Not(Contains("pause")));
  EXPECT_THAT(ids_of(result, "note"), Contains("pause"));
  EXPECT_EQ(lockstep_with(args).code, ExitCode::met);
}

TEST_F(TestCommand, AcceptingOneRiskLeavesTheOthersOpen) {
  const nlohmann::json result = run_json(test_of({"redis-setpx", "--accept", "pause"}));
  EXPECT_EQ(result.at("status"), "risk");
  for (const nlohmann::json& finding : result.at("findings")) {
    EXPECT_EQ(finding.at("accepted"), finding.at("id") == "pause");
  }
}

TEST_F(TestCommand, SLOW_AnAcceptedRiskComesLast) {
  const nlohmann::json result = run_json(test_of({"redis-setpx", "--accept", "pause"}));
  EXPECT_EQ(result.at("findings").back().at("id"), "pause");
  EXPECT_EQ(result.at("findings").back().at("accepted"), true);
}

TEST_F(TestCommand, SLOW_APartitionIsNotBlamedForALeaseThatLongWorkOutlasts) {
  EXPECT_THAT(ids_of(run_json(test_of({"redis-setpx"})), "risk"),
              testing::AllOf(Contains("long-work"), Not(Contains("partition"))));
  EXPECT_THAT(ids_of(run_json(test_of({"redis-watchdog"})), "risk"), Contains("partition"));
}

TEST_F(TestCommand, SLOW_AFaultIsNotBlamedForTheBugOfAnotherFaultInItsRun) {
  const nlohmann::json result = run_json({"test", "redis-setnx", "--budget", "15s"});
  EXPECT_THAT(rows_with(result, "bug"), Contains("client-crash"));
  EXPECT_THAT(
      rows_with(result, "pass"),
      testing::IsSupersetOf({"pause", "clock-drift", "server-clock-jump", "client-clock-jump"}));
}

TEST_F(TestCommand, AFaultIsNotBlamedForTheLongWorkThatComesWithIt) {
  const auto result = run_json({"test", "redis-setpx", "--quick", "--faults", "partition"});
  EXPECT_THAT(rows_with(result, "risk"), ElementsAre("long-work"));
}

TEST_F(TestCommand, ALockWithoutALeaseToleratesPauses) {
  EXPECT_EQ(run_json({"test", "redis-setnx", "--quick", "--faults", "pause"}).at("status"), "pass");
}

TEST_F(TestCommand, OnlyFaultsThatCouldApplyAreListedAsNotTested) {
  const Words untested = run_json({"test", "pg-xact", "--quick"}).at("not_tested");
  EXPECT_THAT(untested, testing::IsSupersetOf({"sql-error", "server-pause"}));
  EXPECT_THAT(untested, Each(Not(testing::AnyOf("redis-error", "membership"))));
}

TEST_F(TestCommand, SLOW_TheBugWithTheSimplestFailureComesFirst) {
  const nlohmann::json result =
      run_json({"test", "redis-setnx", "--budget", "15s", "-o", path("out")});
  EXPECT_THAT(ids_of(result, "bug"),
              testing::UnorderedElementsAre("stuck-lock", "foreign-release"));
  EXPECT_THAT(content(path("out/finding.stuck-lock.toml")),
              testing::AllOf(HasSubstr("kind = \"client-crash\""), HasSubstr("\"self\"")));
}

TEST_F(TestCommand, APartOfANameSuggestsTheShortestLockWithIt) {
  EXPECT_THAT(lockstep_with({"test", "setnx"}).err, HasSubstr("'lockstep test redis-setnx'"));
}

TEST_F(TestCommand, ReplayingTheOutputDirectoryShowsItsFirstFinding) {
  lockstep_with(test_of({"redis-setpx-del", "-o", path("out")}));
  EXPECT_THAT(lockstep_with({"replay", path("out")}).out,
              HasSubstr(path("out/finding.foreign-release.toml")));
}

TEST_F(TestCommand, AcceptingAllRisksStillFailsForABug) {
  const Ran ran = lockstep_with(test_of({"redis-setpx-del", "--accept", "risks"}));
  EXPECT_EQ(ran.code, ExitCode::violation);
  EXPECT_THAT(ran.out, StartsWith("BUG  "));
}

TEST_F(TestCommand, ABugOrAMisspelledRiskCannotBeAccepted) {
  EXPECT_EQ(lockstep_with({"test", "redlock", "--accept", "two-holders"}).code, ExitCode::usage);
  const Ran ran = lockstep_with({"test", "redlock", "--accept", "pasue"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("\"pause\""));
}

TEST_F(TestCommand, ABudgetThatAllowsNoRunIsUnknown) {
  const Words args{"test", "redlock", "--budget", "1ns"};
  EXPECT_EQ(lockstep_with(args).code, ExitCode::undecided);
  const nlohmann::json result = run_json(args);
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(result.at("remedy").get<std::string>(), HasSubstr("--budget"));
}

TEST_F(TestCommand, SLOW_AFaultThatAScenariosSettingsRuleOutIsNotTestedAndNoBug) {
  const nlohmann::json result = run_json(test_of({"write-after-pause"}));
  EXPECT_EQ(result.at("status"), "risk");
  EXPECT_THAT(result.at("not_tested").dump(), HasSubstr("failover"));
}

TEST_F(TestCommand, SLOW_ResultsOfDifferentTestsAreNotMerged) {
  lockstep_with(test_of({"pg-xact", "--shard", "1/2", "-o", path("a")}));
  lockstep_with(test_of({"redlock", "--shard", "2/2", "-o", path("b")}));
  const Ran ran = lockstep_with({"merge", path("all"), path("a"), path("b")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, HasSubstr("different tests"));
  EXPECT_EQ(lockstep_with({"merge", path("a"), path("b")}).code, ExitCode::usage) << "a is a shard";
}

TEST_F(TestCommand, SLOW_ShardsWithDifferentPlansAreNotMerged) {
  for (const std::string shard : {"1", "2"}) {
    nlohmann::json result =
        run_json(test_of({"pg-xact", "--shard", shard + "/2", "-o", path(shard)}));
    result["plan"] = shard;
    file(shard + "/test.json", result.dump());
  }
  const Ran ran = lockstep_with({"merge", path("all"), path("1"), path("2")});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, HasSubstr("different plans"));
}

TEST_F(TestCommand, ASingleClientIsUnknown) {
  EXPECT_EQ(run_json(test_of({"pg-xact", "--clients", "1"})).at("status"), "unknown");
}

TEST_F(TestCommand, TheResultDoesNotDependOnTheNumberOfThreads) {
  nlohmann::json one = run_json(test_of({"redis-setpx", "-j", "1"}));
  nlohmann::json three = run_json(test_of({"redis-setpx", "-j", "3"}));
  one.erase("wall_ms");
  three.erase("wall_ms");
  EXPECT_EQ(one, three);
}

TEST_F(TestCommand, SLOW_TheTerminalShowsTheAnswerFirst) {
  for (const char* lock : {"redis-setpx", "redis-setpx-del", "pg-xact"}) {
    const Ran ran = lockstep_with(test_of({lock}));
    // The table of margins follows the answer.
    EXPECT_LE(count_occurrences(split_at(ran.out, "\nFault  ").front(), "\n"), 25U) << ran.out;
    expect_cli_golden(std::string("test/") + lock, ran.out);
  }
}

TEST_F(TestCommand, TheSavedRunOfAFindingIsShrunkAndFailsAgain) {
  const nlohmann::json result = run_json(test_of({"redis-setnx-expire", "-o", path("out")}));
  EXPECT_THAT(ids_of(result, "bug"), Contains("stuck-lock"));
  EXPECT_EQ(nlohmann::json::parse(content(path("out/test.json"))), result);
  const std::string saved = path("out/finding.stuck-lock.toml");
  EXPECT_EQ(lockstep_with({"run", saved}).code, ExitCode::violation);
  EXPECT_EQ(count_occurrences(content(saved), "\nkind = "), 1U);
  EXPECT_THAT(content(path("out/index.html")), HasSubstr("href=\"finding.stuck-lock.html\""));
  EXPECT_THAT(names("out"), Contains("finding.stuck-lock.html"));
}

TEST_F(TestCommand, JunitAndSarifFailOnlyForOpenFindings) {
  const Words open =
      ids_of(run_json(test_of({"redis-setpx", "--accept", "pause", "--junit", path("junit.xml"),
                               "--export", "sarif=" + path("test.sarif")})),
             "risk");
  EXPECT_EQ(count_occurrences(content(path("junit.xml")), "<failure"), open.size() - 1);
  const auto sarif = nlohmann::json::parse(content(path("test.sarif")));
  ASSERT_EQ(sarif.at("runs").at(0).at("results").size(), open.size());
  for (const nlohmann::json& result : sarif.at("runs").at(0).at("results")) {
    EXPECT_EQ(result.at("level"), result.at("ruleId") == "risk/pause" ? "note" : "error");
  }
}

TEST(TestOfLockCauses, SLOW_TheFirstFindingNamesTheFlawOfTheVariant) {
  for (const auto& [lock, cause] : {std::pair("redlock-setnx-extend", "re-created a lock"),
                                    std::pair("sem-zset-fair-2trip", "old rank"),
                                    std::pair("sem-permit-expirable", "clock jumped"),
                                    std::pair("etcd-wall-heap", "clock jumped")}) {
    const nlohmann::json result = run_json({"test", lock, "--runs", "9000"});
    EXPECT_THAT(result.at("findings").at(0).at("cause").get<std::string>(),
                testing::HasSubstr(cause))
        << lock;
  }
}

}  // namespace
}  // namespace lockstep
