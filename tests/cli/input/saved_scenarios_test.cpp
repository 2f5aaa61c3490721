// The scenarios that the program carries with it show what they say, and their siblings do not.
#include "engine/named_scenarios.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "checker/property.hpp"
#include "harness/run.hpp"
#include "tests/cli/driver.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

class SavedScenarios : public testing::TestWithParam<std::string> {
 protected:
  const NamedScenario& scenario() const { return *find_named_scenario(GetParam()); }
};

std::vector<std::string> violated_in(const Outcome& outcome) {
  std::vector<std::string> names;
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.status == Status::violated) names.emplace_back(verdict.property);
  }
  return names;
}

TEST_P(SavedScenarios, ShowTheirBugAndTheirSiblingsDoNot) {
  const NamedScenario& saved = scenario();
  const Outcome outcome = run(saved.scenario);
  EXPECT_EQ(outcome.failure, "");
  const std::vector<std::string> violated = violated_in(outcome);
  const auto shown = [&](const std::string& name) {
    EXPECT_NE(find_property(name), nullptr) << saved.name << " names the property " << name;
    return std::find(violated.begin(), violated.end(), name) != violated.end();
  };
  for (const std::string& name : saved.fixed ? saved.about.prevents : saved.about.violates) {
    EXPECT_EQ(shown(name), !saved.fixed) << saved.name << ": " << name;
  }
}

class FixedScenarios : public testing::TestWithParam<std::string> {};

/// A lucky seed is no fix.
TEST_P(FixedScenarios, StayPreventedUnderOtherSeeds) {
  const NamedScenario& saved = *find_named_scenario(GetParam() + "-fixed");
  for (std::uint64_t seed = 1; seed <= tests::sample_of(1, 20); ++seed) {
    Scenario other = saved.scenario;
    other.seed = seed;
    const std::vector<std::string> violated = violated_in(run(other));
    for (const std::string& name : saved.about.prevents) {
      EXPECT_EQ(std::count(violated.begin(), violated.end(), name), 0)
          << saved.name << " under seed " << seed << ": " << name;
    }
  }
}

std::vector<std::string> bugs_and_siblings() {
  std::vector<std::string> names;
  for (const std::string& bug : names_of_bugs()) names.insert(names.end(), {bug, bug + "-fixed"});
  return names;
}

std::string name_of_scenario(const testing::TestParamInfo<std::string>& test) {
  std::string name = test.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Each, SavedScenarios, testing::ValuesIn(bugs_and_siblings()),
                         name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Each, FixedScenarios, testing::ValuesIn(names_of_bugs()),
                         name_of_scenario);

TEST(SavedScenario, EachIsFoundByItsNameAndEachBugByItsScenario) {
  std::vector<std::string> names;
  for (const NamedScenario& saved : named_scenarios()) {
    names.push_back(saved.name);
    EXPECT_TRUE(find_named_scenario(saved.name)->scenario == saved.scenario) << saved.name;
    EXPECT_TRUE(saved.fixed || known_bug_of(saved.scenario) != nullptr) << saved.name;
  }
  EXPECT_EQ(names, bugs_and_siblings());
  EXPECT_EQ(find_named_scenario("write-after-pause-fix"), nullptr);
}

TEST(SavedScenario, RunsByItsName) {
  EXPECT_EQ(lockstep_with({"run", "write-after-pause"}).code, ExitCode::violation);
  const Ran ran = lockstep_with({"run", "write-after-pause-fixed", "-v"});
  EXPECT_THAT(ran.out, testing::ContainsRegex("PASS +no-lost-update"));
}

TEST(SavedScenario, IsListedWithItsStory) {
  const Ran ran = lockstep_with({"list", "scenarios", "--verbose"});
  EXPECT_THAT(ran.out, testing::HasSubstr("write-after-pause-fixed"));
  EXPECT_THAT(ran.out, testing::HasSubstr("Kleppmann"));
}

TEST(SavedScenario, SaysWhatIsMissing) {
  const auto read =
      read_saved_scenario("lock = \"redis-setpx\"\n[about]\ntitle = \"x\"\n[fixed]\n");
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().text, "this table needs the key \"bug\"");
}

}  // namespace
}  // namespace lockstep
