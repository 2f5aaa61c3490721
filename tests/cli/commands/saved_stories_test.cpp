// The explanation of each saved scenario is about the property that the scenario violates, agrees
// with the run's record, names only faults that the failure needs, and gives a fix that works.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <regex>

#include "cli/output/run_files.hpp"
#include "engine/named_scenarios.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/severity.hpp"
#include "harness/run.hpp"
#include "tests/reports/story_checker.hpp"

namespace lockstep {
namespace {

using tests::StoryChecker;

struct ExplainedScenario {
  explicit ExplainedScenario(const NamedScenario& bug)
      : outcome(run(bug.scenario, {.trace = true})) {
    outcome.kept_for = bug.about.violates;
    add_counterfactuals(outcome, find_named_scenario(bug.name + "-fixed"));
    diagnosis = diagnose(outcome).value_or(Diagnosis());
    story = first_violation(outcome).value();
  }

  Outcome outcome;
  Story story;
  Diagnosis diagnosis;
};

class SavedStories : public ::testing::TestWithParam<std::string> {
 protected:
  static const NamedScenario& bug() { return *find_named_scenario(GetParam()); }

  /// An explanation takes many runs, so the tests of a scenario share it.
  static const ExplainedScenario& explained() {
    static std::map<std::string, ExplainedScenario> all;
    return all.try_emplace(GetParam(), bug()).first->second;
  }

  const Outcome& outcome = explained().outcome;
  const Story& story = explained().story;
  const Diagnosis& diagnosis = explained().diagnosis;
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
  for (const StoryStep& step : story.steps) {
    EXPECT_FALSE(std::regex_search(step.text, raw)) << step.text;
  }
}

TEST_P(SavedStories, NameOnlyFaultsThatTheFailureNeeds) {
  for (const std::size_t fault : diagnosis.faults) {
    Scenario without = bug().scenario;
    without.faults.erase(without.faults.begin() + static_cast<std::ptrdiff_t>(fault));
    EXPECT_THAT(violated_by(run(without)), ::testing::Not(::testing::Contains(diagnosis.property)))
        << "without fault " << fault << ": " << diagnosis.cause;
  }
}

TEST_P(SavedStories, SayWhetherTheyFailWithoutFaults) {
  Scenario without = bug().scenario;
  without.faults.clear();
  const bool fails = std::ranges::count(violated_by(run(without)), diagnosis.property) > 0;
  // A failure that needs its faults may hide a different one that needs none.
  EXPECT_EQ(diagnosis.needs_no_fault, fails && diagnosis.faults.empty()) << diagnosis.cause;
}

TEST_P(SavedStories, CallAFixVerifiedOnlyIfItWorks) {
  EXPECT_NE(diagnosis.fix.text, "");
  if (!diagnosis.fix.verified) return;
  const NamedScenario* fixed = find_named_scenario(GetParam() + "-fixed");
  ASSERT_NE(fixed, nullptr);
  Scenario scenario = fixed->scenario;
  scenario.seed = bug().scenario.seed;
  const std::vector<std::string> violated = violated_by(run(scenario));
  const bool saves_data = diagnosis.severity == Severity::harm && worst_harm(violated).empty();
  EXPECT_TRUE(saves_data || std::ranges::count(violated, diagnosis.property) == 0);
}

INSTANTIATE_TEST_SUITE_P(Each, SavedStories, ::testing::ValuesIn(names_of_bugs()),
                         [](const auto& test) {
                           std::string name = test.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace lockstep
