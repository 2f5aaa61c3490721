// The margins of built-in locks, and acceptances that rely on them.
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class Margins : public ScratchFolder {
 protected:
  std::string project(const std::string& lease, const std::string& accepted = "") const {
    return file("lockstep.toml",
                "[test]\ntarget = 'redis-setpx'\nfaults = ['pause', 'client-crash']\nruns = 1\n"
                "findings = 'none'\nset = { work_max = '400ms', lease = '" +
                    lease + "' }\n[accept]\n" + accepted);
  }
  static double first_margin(const nlohmann::json& result) {
    return result.at("findings").at(0).at("margin").at("safe").get<double>() / 1e9;
  }
};

TEST_F(Margins, SLOW_APauseMayLastForTheLeaseLessTheWorkAndACrashBlocksForTheLease) {
  for (const int lease : {1, 5, 30}) {
    const nlohmann::json result = run_json({"test", project(std::to_string(lease) + "s")});
    EXPECT_NEAR(first_margin(result), lease - 0.4, (lease - 0.4) / 10);
    EXPECT_NEAR(result.at("blocked_by_crash_ms").get<double>() / 1000, lease, lease / 8.0);
  }
}

TEST_F(Margins, SLOW_ThePrintedEntryPassesUntilTheLeaseShrinks) {
  const std::string printed = lockstep_with({"test", project("5s")}).out;
  const std::string entry = "pause = " + substrings_between(printed, " pause = ", "\n").at(0);
  EXPECT_EQ(lockstep_with({"test", project("5s", entry)}).code, ExitCode::met);
  const Ran shrunken = lockstep_with({"test", project("4s", entry)});
  EXPECT_EQ(shrunken.code, ExitCode::violation);
  EXPECT_THAT(shrunken.out, HasSubstr("you rely on"));
}

TEST_F(Margins, AnEntryWithoutAMarginPassesAndIsShownWithOne) {
  const Ran ran = lockstep_with({"test", project("1s", R"(pause = 'a "rare" event')")});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_THAT(ran.out, HasSubstr(R"(ms", reason = "a \"rare\" event" })"));
  EXPECT_THAT(ran.out, testing::Not(HasSubstr("Nothing needs to change")));
}

TEST_F(Margins, AcceptingAllRisksDoesNotLiftAMargin) {
  EXPECT_EQ(lockstep_with({"test", project("5s"), "--accept", "risks,pause=5s"}).code,
            ExitCode::violation);
}

TEST_F(Margins, AMarginThatCannotApplyIsRefused) {
  for (const char* word :
       {"failover=1s", "risks=1s", "pause=5%", "pause=", "pause=-1s", "clock-drift=1s"})
    EXPECT_THAT(lockstep_with({"test", "redlock", "--accept", word}).err, HasSubstr("margin"));
}

TEST_F(Margins, DriftFailsOnceTheWorkNoLongerFitsTheLease) {
  const nlohmann::json result =
      run_json({"test", "redis-setpx", "--quick", "--faults", "clock-drift", "--set", "lease=10s",
                "--set", "work_max=8s"});
  EXPECT_NEAR(first_margin(result), 0.25, 0.025);
}

TEST_F(Margins, GivenWorkOfMostOfTheLeaseIsTestedWithASelectedFault) {
  EXPECT_NEAR(first_margin(run_json({"test", project("600ms")})), 0.2, 0.02);
}

TEST_F(Margins, APartitionMayLastOnlyForWhatRemainsOfTheLeaseBeforeARenewal) {
  const double margin = first_margin(run_json(
      {"test", "redis-watchdog", "--faults", "partition", "--set", "lease=9s", "--quick"}));
  EXPECT_GT(margin, 3);
  EXPECT_LE(margin, 6.1);
}

TEST_F(Margins, APauseMayLastOnlyForWhatRemainsOfASessionBeforeAHeartbeat) {
  // The client pings every 5 s, so this work ends just after a ping.
  const double margin = first_margin(run_json({"test", "zk-seq", "--faults", "pause", "--set",
                                               "lease=15s", "--set", "work_max=5s", "--quick"}));
  EXPECT_NEAR(margin, 10, 0.5);
}

TEST_F(Margins, SLOW_TheCommandOfAFixKeepsTheGivenLease) {
  const nlohmann::json result =
      run_json({"test", "etcd-mutex", "--faults", "pause", "--set", "lease=15s", "--quick"});
  EXPECT_EQ(result.at("findings").at(0).at("fix").at("command"),
            "lockstep test etcd-mutex --faults pause --set lease=15s --resource fence-all");
}

TEST_F(Margins, SLOW_TheCommandOfAFixWithAnotherLockKeepsTheGivenSetupAndPasses) {
  for (const char* lock : {"redis-setpx", "redlock"}) {
    const nlohmann::json result =
        run_json({"test", lock, "--faults", "pause", "--clients", "2", "--set", "lease=6s", "--set",
                  "work_max=1s", "--quick"});
    const std::string command = result.at("findings").at(0).at("fix").at("command");
    EXPECT_THAT(command, HasSubstr("--clients 2 --set lease=6s --set work_max=1s"));
    std::vector<std::string> words = split_at(command + " --quick", " ");
    words.erase(words.begin());
    EXPECT_EQ(lockstep_with(words).code, ExitCode::met) << command;
  }
}

TEST_F(Margins, SLOW_SeveralTargetsAppearSideBySide) {
  const Ran ran = lockstep_with({"test", "redis-setpx", "pg-xact", "--quick", "--faults", "pause"});
  EXPECT_THAT(ran.out, testing::ContainsRegex("pause +RISK > [0-9.]+ s +PASS"));
}

TEST_F(Margins, ComparedLocksGetTheSameWork) {
  const nlohmann::json tests = run_json({"test", "redis-setpx", "raft-lock", "--quick", "--faults",
                                         "clock-drift,partition", "--accept", "risks"})
                                   .at("tests");
  std::vector<std::int64_t> work;
  for (const nlohmann::json& test : tests) {
    for (const nlohmann::json& finding : test.at("findings")) {
      if (finding.at("id") == "clock-drift") work.push_back(finding.at("margin").at("work_ns"));
    }
  }
  EXPECT_THAT(work, testing::ElementsAre(Duration(9s).count(), Duration(9s).count()));
}

TEST_F(Margins, AnyNumberOfLocksShareOneTableThatIsAlsoSaved) {
  const Ran ran = lockstep_with({"test", "redis-setnx", "redis-setpx", "pg-xact", "redis-watchdog",
                                 "--quick", "--faults", "pause", "-o", path("out")});
  EXPECT_THAT(ran.out, testing::ContainsRegex("lease. +none +10 s +none +[0-9]+ s\n"
                                              "pause +PASS +RISK > [^\n]* s +[0-9]+ s\n"));
  EXPECT_THAT(content(path("out/index.html")),
              testing::AllOf(HasSubstr("href=\"4-redis-watchdog/index.html\""),
                             HasSubstr("<td>RISK &gt; ")));
}

}  // namespace
}  // namespace lockstep
