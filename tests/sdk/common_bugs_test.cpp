// A sweep with the default fault set must find each common bug in
// tests/sdk/plugins/common_bugs.cpp, and must pass the correct lock.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/sanitized.hpp"
#include "core/time.hpp"
#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

nlohmann::json sweep(const std::string& lock, int runs) {
  return nlohmann::json::parse(
      with_plugin("common_bugs", "sweep", lock + " -q --json --runs " + std::to_string(runs)).text);
}

/// The exit code does not show a bug, because a correct lock also loses updates without fencing.
int broken_guarantees(const nlohmann::json& result) {
  int broken = 0;
  for (const nlohmann::json& property : result.at("properties"))
    broken += property.at("broken").get<int>();
  return broken;
}

class CommonBug : public testing::TestWithParam<std::string> {};

TEST_P(CommonBug, IsFoundWithoutOptions) {
  EXPECT_GT(broken_guarantees(sweep(GetParam(), 200)), 0);
}

INSTANTIATE_TEST_SUITE_P(Each, CommonBug,
                         testing::Values("never-renews", "looks-then-takes", "looks-then-deletes"));
INSTANTIATE_TEST_SUITE_P(SLOW_Each, CommonBug,
                         testing::Values("renews-by-key", "deaf-to-loss", "counts-from-the-reply",
                                         "whole-seconds", "any-key-is-mine", "remembers-by-name",
                                         "tokens-start-anew"));

TEST(CommonBugs, SLOW_AreNotReportedForTheCorrectLock) {
  const nlohmann::json result = sweep("no-slip", LOCKSTEP_SANITIZED ? 200 : 2000);
  EXPECT_EQ(broken_guarantees(result), 0) << result;
  for (const char* problem : {"failures", "given_up", "diverged"})
    EXPECT_EQ(result.at(problem), 0) << result;
  for (const nlohmann::json& property : result.at("properties"))
    EXPECT_FALSE(property.at("claimed") && property.at("result") == "unknown") << property;
}

TEST(Damage, ThatOutlastsItsFaultIsReportedWithEachLaterViolation) {
  const Said said =
      with_plugin("unrenewed", "run",
                  "--json " LOCKSTEP_SOURCE_DIR "/tests/data/stories/damage-that-stays.toml");
  const nlohmann::json outcome = nlohmann::json::parse(said.text);
  const nlohmann::json& beliefs = outcome.at("record").at("beliefs");
  const std::int64_t fault_end = outcome.at("record").at("faults").at(0).at("to_ns");
  std::vector<std::string> breaks;
  for (std::size_t i = 1; i < beliefs.size(); ++i) {
    const std::int64_t from = beliefs[i].at("from_ns");
    if (from > fault_end && from < beliefs[i - 1].at("to_ns")) {
      breaks.push_back(" at " + to_text(WorldTime(Duration(from))) + " s");
    }
  }
  ASSERT_GE(breaks.size(), 3U);
  const std::string explanation = outcome.at("verdicts").at(0).at("explanation");
  EXPECT_THAT(explanation,
              HasSubstr(fmt::format("happened again{},{},{}", breaks[0], breaks[1], breaks[2])));
}

TEST(Sweep, ListsTestedAndUntestedFaults) {
  const Said said = with_plugin("common_bugs", "sweep", "no-slip -v --runs 50");
  EXPECT_THAT(said.text, testing::ContainsRegex("\nTested [^\n]*pause"));
  EXPECT_THAT(said.text, HasSubstr("Not tested  state-loss"));
}

TEST(Sweep, WarnsThatShortWorkNeverNeedsARenewal) {
  const Said said = with_plugin("common_bugs", "sweep", "no-slip --runs 20 --faults none");
  EXPECT_THAT(said.text, HasSubstr("lease renewal"));
  EXPECT_THAT(said.text, HasSubstr("takeover of a lost lock"));
}

}  // namespace
}  // namespace lockstep
