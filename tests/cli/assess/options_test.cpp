// What `lockstep test` takes besides one lock: faults, scenarios, several targets, and a
// lockstep.toml with options and accepted risks.
#include "cli/libraries/columns.hpp"
#include "core/fault_table.hpp"
#include "engine/named_scenarios.hpp"
#include "harness/injection/named_faults.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class TestOptions : public ScratchFolder {};

TEST_F(TestOptions, SLOW_FaultsLimitWhatIsTriedAndReported) {
  const auto result = run_json({"test", "redis-setpx", "--quick", "--faults", "client-crash"});
  EXPECT_EQ(result.at("status"), "pass") << result.dump(2);
  const std::vector<std::string> tested = result.at("tested");
  EXPECT_THAT(tested, testing::AllOf(Contains("client-crash"), Not(Contains("pause"))));
  const auto paused = run_json({"test", "redis-setpx", "--quick", "--faults", "pause"});
  EXPECT_THAT(field_of_each(paused.at("findings"), "id"), ElementsAre("pause"));
}

TEST_F(TestOptions, AFaultWithoutATrialIsNoPass) {
  const auto result = run_json({"test", "redlock", "--quick", "--faults", "sql-error"});
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(result.at("unknown").get<std::string>(), HasSubstr("no trial for sql-error"));
}

TEST_F(TestOptions, DamagedDataFailsAndProtectedDataPasses) {
  EXPECT_EQ(run_json({"test", "write-after-pause", "--faults", "saved"}).at("status"), "risk");
  EXPECT_EQ(run_json({"test", "write-after-pause-fixed", "--faults", "saved"}).at("status"),
            "pass");
}

TEST_F(TestOptions, SLOW_AQuickTestOfAScenarioIncludesItsOwnRunAndItsKnownFix) {
  const auto result = run_json({"test", "half-is-no-majority", "--quick"});
  ASSERT_EQ(result.at("status"), "bug");
  EXPECT_THAT(result.at("findings")[0].at("fix").dump(), HasSubstr("more than half"));
}

TEST_F(TestOptions, SLOW_TheRunOfAFixedScenarioIsNeverABug) {
  for (const NamedScenario& one : named_scenarios()) {
    if (!one.fixed) continue;
    EXPECT_THAT(run_json({"test", one.name, "--faults", "saved"}).at("status").get<std::string>(),
                testing::AnyOf("pass", "risk"))
        << one.name;
  }
}

TEST_F(TestOptions, SLOW_SeveralTargetsGiveTheWorstStatusAndOneReportEach) {
  const auto result = run_json({"test", "redis-setpx", "redis-setpx-del", "--quick", "-o",
                                path("out"), "--junit", path("new/junit.xml")});
  EXPECT_EQ(result.at("status"), "bug");
  EXPECT_THAT(field_of_each(result.at("tests"), "status"), ElementsAre("risk", "bug"));
  EXPECT_THAT(names("out/2-redis-setpx-del"), Contains("index.html"));
  EXPECT_THAT(content(path("new/junit.xml")), HasSubstr("redis-setpx-del/bug/foreign-release"));
  EXPECT_EQ(run_json({"test", path("out/2-redis-setpx-del")}).at("status"), "bug");
  EXPECT_THAT(lockstep_with({"replay", path("out/2-redis-setpx-del")}).out, HasSubstr("Cause"));
}

TEST_F(TestOptions, TheFileNamesTheTargetAndAcceptsRisksWithAReason) {
  const std::string test = "[test]\ntarget = 'redis-setpx'\nfaults = 'pause'\nruns = 1\n";
  EXPECT_EQ(run_json({"test", file("lockstep.toml", test), "--findings", "none"}).at("status"),
            "risk");
  const auto result =
      run_json({"test", file("lockstep.toml", test + "[accept]\npause = 'jobs may run twice'\n")});
  EXPECT_EQ(result.at("status"), "pass");
  EXPECT_THAT(field_of_each(result.at("findings"), "reason"), ElementsAre("jobs may run twice"));
  const auto other = run_json({"test", path(""), "--faults", "state-loss", "--findings", "none"});
  EXPECT_THAT(field_of_each(other.at("findings"), "id"), ElementsAre("state-loss"));
}

TEST_F(TestOptions, AMistakeInTheFileIsNamed) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"[accept]\npause = ''", "needs a reason"},
      {"[accept]\ndeadlock = 'rare'", "bugs cannot be accepted"},
      {"fault = 'pause'", "did you mean \"faults\""},
      {"[app]\ncommand = 'true'", "cannot also have \"app\""}};
  for (const auto& [text, error] : mistakes) {
    const Ran ran = lockstep_with(
        {"test", file("lockstep.toml", std::string("[test]\ntarget = 'redlock'\n") + text)});
    EXPECT_EQ(ran.code, ExitCode::bad_file) << text;
    EXPECT_THAT(ran.err, HasSubstr(error));
  }
}

TEST_F(TestOptions, JunitHasAnErrorForUnknownAndTheEventsOfAFailure) {
  lockstep_with({"test", "redlock", "--faults", "sql-error", "--junit", path("unknown.xml")});
  EXPECT_THAT(content(path("unknown.xml")), HasSubstr("skipped=\"0\" errors=\"1\""));
  lockstep_with({"test", "write-after-pause", "--faults", "saved", "--junit", path("risk.xml")});
  EXPECT_THAT(content(path("risk.xml")), HasSubstr("\n  0.193 s client-1: is paused for 12 s"));
}

TEST(NamesOfFaults, WorkInARunAndInTheMatrix) {
  for (const std::string& name : fault_names()) {
    const Ran ran = lockstep_with({"run", "redis-watchdog", "-d", "5s", "--faults", name});
    EXPECT_THAT(ran.err, Not(HasSubstr("unknown fault"))) << name;
    EXPECT_NE(ran.code, ExitCode::internal) << name;
  }
  for (const FaultColumn& column : fault_columns()) EXPECT_TRUE(is_fault_name(column.name));
  EXPECT_EQ(lockstep_with({"matrix", "-l", "redlock", "-f", "packet-loss", "-n", "2"}).code,
            ExitCode::met);
  EXPECT_EQ(lockstep_with({"run", "redis-setpx-del", "--faults", "long-work"}).code,
            ExitCode::violation);
}

TEST(JsonOutput, AlwaysHasTheVerbAndAStatus) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> commands{
      {{"run", "write-after-pause"}, "risk"},
      {{"sweep", "redlock", "-f", "pause", "-n", "50"}, "risk"},
      {{"run", "write-after-pause", "--require", "linearizable"}, "pass"},
      {{"replay", "write-after-pause"}, "risk"},
      {{"list", "faults"}, "ok"},
      {{"version"}, "ok"},
      {{"test", "no-such-lock"}, "error"},
      {{"run", "--no-such-flag"}, "error"}};
  for (auto [words, status] : commands) {
    words.emplace_back("--json");
    const auto result = nlohmann::json::parse(lockstep_with(words).out);
    EXPECT_EQ(result.at("verb"), words.front());
    EXPECT_EQ(result.at("status"), status) << words.front();
  }
}

}  // namespace
}  // namespace lockstep
