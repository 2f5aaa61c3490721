// No command and no export shows a pass for something that was not tested, or that failed.
#include <nlohmann/json.hpp>

#include "backends/backend.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {
namespace {

class NoFalsePass : public ScratchFolder {
 protected:
  static nlohmann::json entry(const nlohmann::json& list, const std::string& property) {
    for (const nlohmann::json& one : list) {
      if (one["property"] == property) return one;
    }
    return {};
  }
};

TEST_F(NoFalsePass, ALockWithoutTokensDoesNotPassTokenOrder) {
  const Ran ran = lockstep_with({"run", "redis-setpx", "-v", "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_THAT(ran.out, testing::ContainsRegex("- +token-order +not tested: no fencing token"));
  EXPECT_THAT(ran.out, testing::ContainsRegex("INFO +bounded-wait"));
  EXPECT_THAT(content(path("out/timeline.html")), testing::HasSubstr("Not tested: token-order"));
  const auto verdicts = nlohmann::json::parse(content(path("out/outcome.json")))["verdicts"];
  EXPECT_EQ(entry(verdicts, "token-order")["status"], "unknown");
  EXPECT_EQ(entry(verdicts, "token-order")["result"], "not-tested");
  EXPECT_EQ(entry(verdicts, "bounded-wait")["result"], "metric");
  EXPECT_EQ(entry(verdicts, "belief-exclusion")["result"], "pass");
}

TEST_F(NoFalsePass, ASweepAndItsCampaignGiveNoBoundForAnUntestedProperty) {
  const Ran sweep = lockstep_with({"sweep", "redis-setpx", "--faults", "none", "--runs", "5", "-v",
                                   "--campaign", path("c.sqlite")});
  EXPECT_EQ(sweep.code, ExitCode::met);
  EXPECT_THAT(sweep.out, testing::ContainsRegex("token-order +not tested: [a-z ]+\n"));
  const Ran shown = lockstep_with({"campaign", path("c.sqlite"), "--json"});
  const auto counts = entry(nlohmann::json::parse(shown.out)["properties"], "token-order");
  EXPECT_EQ(counts["holds"], 0);
  EXPECT_EQ(counts["not_tested"], 5);
  EXPECT_EQ(counts["result"], "not-tested");
}

TEST_F(NoFalsePass, ExportsFailOnDamageThatTheLockDoesNotPrevent) {
  lockstep_with({"sweep", "redis-setpx", "--faults", "pause", "--runs", "20", "--junit",
                 path("j.xml"), "--export", "markdown=" + path("summary.md"), "--export",
                 "sarif=" + path("s.json")});
  EXPECT_THAT(content(path("summary.md")), testing::HasSubstr("| FAIL | risk/pause"));
  EXPECT_THAT(content(path("summary.md")), testing::ContainsRegex("not tested: .*token-order"));
  EXPECT_THAT(content(path("j.xml")), testing::ContainsRegex("risk/pause[^>]*>\n *<failure"));
  const auto results = nlohmann::json::parse(content(path("s.json")))["runs"][0]["results"];
  EXPECT_THAT(results.dump(), testing::HasSubstr("risk/pause"));
  for (const nlohmann::json& result : results) {
    EXPECT_EQ(result["kind"], "fail");
    EXPECT_TRUE(result["locations"][0].contains("physicalLocation"));
  }
}

TEST_F(NoFalsePass, OtherSearchesDoNotPassAnUntestedProperty) {
  EXPECT_EQ(lockstep_with({"exhaust", "redis-setpx", "--max-faults", "1", "--faults",
                           "client-crash", "--property", "token-order"})
                .code,
            ExitCode::undecided);
  EXPECT_EQ(lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                           "--columns", "2", "--runs", "2", "--property=token-order"})
                .code,
            ExitCode::undecided);
}

class ProgramEvidence : public ScratchFolder {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    add_worker_lock();
  }
};

TEST_F(ProgramEvidence, OneHoldOnStderrPassesWithAWarning) {
  const std::string worker = file("w.sh", R"(echo '{"holds": "job"}' >&2)");
  const Ran ran = lockstep_with({"run", worker, "-c", "1"});
  EXPECT_EQ(ran.code, ExitCode::met);
  EXPECT_THAT(ran.out, testing::HasSubstr("no two clients or threads"));
}

TEST_F(ProgramEvidence, ARunThatOnlyReadsTestsNoSafetyProperty) {
  const std::string worker =
      file("w.py", "import urllib.request\nurllib.request.urlopen('http://resource/n')");
  const Ran ran = lockstep_with({"run", "/usr/bin/python3 " + worker, "-c", "1"});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  EXPECT_THAT(ran.out, testing::HasSubstr("no safety property was tested"));
}

TEST_F(ProgramEvidence, AnErrorThatStopsAProgramIsShownOnceInEachReport) {
  const std::string worker = file("w.sh", "echo 'disk is full' >&2; exit 1");
  const Ran ran =
      lockstep_with({"run", worker, "--export", "junit=" + path("j.xml"), "--export",
                     "markdown=" + path("summary.md"), "--export", "sarif=" + path("s.json")});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  for (const std::string& report :
       {ran.out, content(path("j.xml")), content(path("summary.md")), content(path("s.json"))}) {
    EXPECT_THAT(report, testing::HasSubstr("disk is full"));
    EXPECT_EQ(report.find("disk is full"), report.rfind("disk is full")) << report;
  }
}

TEST_F(ProgramEvidence, ASweepAndItsCampaignQuoteAWorkerThatFailsAndContinues) {
  const std::string worker =
      file("w.sh", R"(echo '{"holds": "job"}'; echo 'disk is full'; exit 1)");
  const Ran sweep = lockstep_with({"sweep", worker, "-c", "1", "-d", "3s", "--faults", "none",
                                   "--runs", "2", "--campaign", path("c.sqlite")});
  EXPECT_EQ(sweep.code, ExitCode::violation);
  EXPECT_THAT(sweep.out, testing::HasSubstr("disk is full"));
  EXPECT_THAT(lockstep_with({"campaign", path("c.sqlite")}).out,
              testing::HasSubstr("disk is full"));
}

}  // namespace
}  // namespace lockstep
