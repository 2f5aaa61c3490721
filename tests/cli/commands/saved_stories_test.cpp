// The explanation of each saved scenario is about the property that the scenario violates, agrees
// with the run's record, and gives advice that works.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>

#include "cli/input/saved_scenarios.hpp"
#include "harness/run.hpp"
#include "reports/diagnosis/severity.hpp"
#include "tests/reports/story_checker.hpp"

namespace lockstep {
namespace {

using tests::StoryChecker;

class SavedStories : public ::testing::TestWithParam<std::string> {
 protected:
  static const NamedScenario& bug() { return *find_named_scenario(GetParam()); }

  void SetUp() override {
    RunOptions options;
    options.trace = true;
    outcome = run(bug().scenario, options);
    outcome.kept_for = bug().about.violates;
    std::optional<reports::Story> found = reports::first_violation(outcome);
    if (!found) FAIL() << "nothing is violated";
    story = std::move(*found);
  }
  Outcome outcome;
  reports::Story story;
};

TEST_P(SavedStories, ExplainThePropertyThatTheScenarioViolates) {
  const std::string& property = outcome.verdicts.at(story.verdict).property;
  EXPECT_THAT(bug().about.violates, ::testing::Contains(property));
}

TEST_P(SavedStories, AgreeWithTheRecord) {
  StoryChecker(outcome, story).expect_matches_record();
}

TEST_P(SavedStories, ContainNoRawOperations) {
  EXPECT_NE(story.headline + story.why, "");
  const std::regex raw("(acquire|release|read|write)[^.]*: (invoke|ok|fail|info)$");
  for (const reports::StoryStep& step : story.steps) {
    EXPECT_FALSE(std::regex_search(step.text, raw)) << step.text;
  }
}

TEST_P(SavedStories, GiveAdviceThatWorks) {
  for (const reports::Advice& advice : story.advice) {
    if (advice.flag.empty()) continue;
    ASSERT_EQ(advice.flag, "--resource RP2") << "a flag that this test can't try";
    Scenario fenced = bug().scenario;
    fenced.resource = ResourcePolicy::fence_all;
    // Fencing rejects late accesses. It cannot detect a job that runs twice, each time on time.
    const std::vector<std::string> violated = reports::violated_by(run(fenced));
    EXPECT_THAT(violated, ::testing::Not(::testing::Contains("no-lost-update")));
    EXPECT_THAT(violated, ::testing::Not(::testing::Contains("effect-exclusion")));
  }
}

INSTANTIATE_TEST_SUITE_P(Each, SavedStories, ::testing::ValuesIn(names_of_bugs()),
                         [](const auto& test) {
                           std::string name = test.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace lockstep
