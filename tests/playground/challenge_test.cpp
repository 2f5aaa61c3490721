#include "playground/challenge.hpp"

#include <gtest/gtest.h>

#include "playground/change.hpp"

namespace lockstep::playground {
namespace {

Scenario start_with(const Challenge& challenge, const std::vector<Change>& changes) {
  Scenario scenario = challenge.start;
  for (const auto& [path, value] : changes) {
    const auto error = apply_change(scenario, path, value);
    EXPECT_EQ(error, std::nullopt) << challenge.name << ": " << path << " = " << value;
  }
  return scenario;
}

TEST(Challenges, ThereAreAtLeastSix) {
  EXPECT_GE(all_challenges().size(), 6U);
}

TEST(Challenges, EachIsSolvedByItsStoredSolution) {
  for (const Challenge& challenge : all_challenges()) {
    const AnswerResult result = check_answer(challenge, start_with(challenge, challenge.solution));
    EXPECT_TRUE(result.solved) << challenge.name << ": " << result.reason;
  }
}

TEST(Challenges, NoneIsSolvedByItsStartScenario) {
  for (const Challenge& challenge : all_challenges()) {
    EXPECT_FALSE(check_answer(challenge, challenge.start).solved) << challenge.name;
  }
}

TEST(Challenges, NoNearMissPasses) {
  for (const Challenge& challenge : all_challenges()) {
    EXPECT_FALSE(challenge.near_misses.empty()) << challenge.name;
    for (std::size_t i = 0; i < challenge.near_misses.size(); ++i) {
      EXPECT_FALSE(check_answer(challenge, start_with(challenge, challenge.near_misses[i])).solved)
          << challenge.name << ", near miss " << i + 1;
    }
  }
}

TEST(Challenges, AnAnswerThatChangesAFixedValueIsRejected) {
  for (const Challenge& challenge : all_challenges()) {
    Scenario answer = start_with(challenge, challenge.solution);
    answer.seed += 1000;
    EXPECT_FALSE(check_answer(challenge, answer).solved) << challenge.name;
    EXPECT_EQ(constrain_to_rules(challenge, answer).seed, challenge.start.seed);
  }
}

TEST(Challenges, EarlierEditsDoNotAffectTheSolution) {
  for (const Challenge& challenge : all_challenges()) {
    Scenario scenario = challenge.start;
    for (const Challenge::EditableField& field : challenge.editable) {
      for (const std::string& word : field.allowed) {
        ASSERT_EQ(apply_change(scenario, field.path, word), std::nullopt) << challenge.name;
        scenario = constrain_to_rules(challenge, scenario);
      }
    }
    for (const auto& [path, value] : challenge.solution) {
      ASSERT_EQ(apply_change(scenario, path, value), std::nullopt) << challenge.name;
      scenario = constrain_to_rules(challenge, scenario);
    }
    EXPECT_TRUE(check_answer(challenge, scenario).solved) << challenge.name;
  }
}

TEST(Challenges, AFileWithoutAGoalIsRejected) {
  const std::string without_goal = R"(title = "a"
ask = "b"
hint = "c"
praise = "d"
scenario = "write-after-pause"
free = [{place = "lock"}]
[solution]
"lock" = "redis-setpx")";
  EXPECT_FALSE(read_challenge("9.toml", without_goal).has_value());
  EXPECT_TRUE(read_challenge("9.toml", "keeps = ['no-lost-update']\n" + without_goal).has_value());
}

TEST(Challenges, ADurationIsClampedToItsLimit) {
  const Challenge& challenge = all_challenges().at(2);
  const Scenario too_long = start_with(challenge, {{"lock_settings.lease", "50s"}});
  EXPECT_FALSE(check_answer(challenge, too_long).solved);
  EXPECT_EQ(constrain_to_rules(challenge, too_long).lock_settings.duration("lease"), 30s);
}

}  // namespace
}  // namespace lockstep::playground
