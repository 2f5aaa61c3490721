#include "playground/challenge.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "playground/change.hpp"

namespace lockstep::playground {
namespace {

Scenario with(const Challenge& challenge, const std::vector<Change>& changes) {
  Scenario scenario = challenge.start;
  for (const auto& [place, value] : changes) {
    const auto wrong = change(scenario, place, value);
    EXPECT_EQ(wrong, std::nullopt) << challenge.name << ": " << place << " = " << value;
  }
  return scenario;
}

TEST(Challenges, ThereAreAtLeastSix) {
  EXPECT_GE(all_challenges().size(), 6U);
}

TEST(Challenges, EachIsSolvedByItsStoredSolution) {
  for (const Challenge& challenge : all_challenges()) {
    const Judgement judgement = judge(challenge, with(challenge, challenge.solution));
    EXPECT_TRUE(judgement.solved) << challenge.name << ": " << judgement.why;
  }
}

TEST(Challenges, NoneIsSolvedBeforeAnythingIsDone) {
  for (const Challenge& challenge : all_challenges()) {
    EXPECT_FALSE(judge(challenge, challenge.start).solved) << challenge.name;
  }
}

TEST(Challenges, NoNearMissPasses) {
  for (const Challenge& challenge : all_challenges()) {
    EXPECT_FALSE(challenge.near_misses.empty()) << challenge.name;
    for (std::size_t i = 0; i < challenge.near_misses.size(); ++i) {
      EXPECT_FALSE(judge(challenge, with(challenge, challenge.near_misses[i])).solved)
          << challenge.name << ", near miss " << i + 1;
    }
  }
}

TEST(Challenges, WhatHasToStayCantBeChangedForASolution) {
  for (const Challenge& challenge : all_challenges()) {
    Scenario answer = with(challenge, challenge.solution);
    answer.seed += 1000;
    EXPECT_FALSE(judge(challenge, answer).solved) << challenge.name;
    EXPECT_EQ(within_the_rules(challenge, answer).seed, challenge.start.seed);
  }
}

TEST(Challenges, ADetourLeavesNoTraces) {
  for (const Challenge& challenge : all_challenges()) {
    Scenario scenario = challenge.start;
    for (const Challenge::Free& free : challenge.free) {
      for (const std::string& word : free.words) {
        ASSERT_EQ(change(scenario, free.place, word), std::nullopt) << challenge.name;
        scenario = within_the_rules(challenge, scenario);
      }
    }
    for (const auto& [place, value] : challenge.solution) {
      ASSERT_EQ(change(scenario, place, value), std::nullopt) << challenge.name;
      scenario = within_the_rules(challenge, scenario);
    }
    EXPECT_TRUE(judge(challenge, scenario).solved) << challenge.name;
  }
}

TEST(Challenges, AFileWithoutAGoalIsRefused) {
  const auto read = read_challenge("9.toml", R"(title = "a"
ask = "b"
hint = "c"
praise = "d"
scenario = "write-after-pause"
free = [{place = "lock"}]
[solution]
"lock" = "redis-setpx")");
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().text, "there is no goal");
}

TEST(Challenges, ALengthThatIsPulledTooFarStopsAtItsLimit) {
  const Challenge& challenge = all_challenges().at(2);
  const Scenario far = with(challenge, {{"lock_settings.lease", "50s"}});
  EXPECT_FALSE(judge(challenge, far).solved);
  EXPECT_EQ(within_the_rules(challenge, far).lock_settings.duration("lease"), 30s);
}

}  // namespace
}  // namespace lockstep::playground
