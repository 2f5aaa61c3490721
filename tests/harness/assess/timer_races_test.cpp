// The races that follow from a first one, on runs that are written by hand.
#include "harness/assess/plan/timer_races.hpp"

#include <gmock/gmock.h>

#include "core/interruptions.hpp"

namespace lockstep::assess {
namespace {

using testing::ElementsAre;

/// "detail amount" for each further race, if the first one has lasted that long. It began 3 s
/// before the end of a hold. A renewal has a `position`.
std::vector<std::string> races_after(Duration length, std::uint32_t earlier_timers = 0,
                                     std::uint32_t position = 0) {
  const Fault first{"timer-race", {"self"}, {}, 8s, 0, std::string(timer_race::reply_after)};
  const Trial trial{
      .scenario = {},
      .attempts = {
          {.main = {.fault = first, .position = position, .earlier_timers = earlier_timers},
           .condition = conditions::timer_race}}};
  TrialRun run{.outcome = {}, .attempts_of_faults = {0}};
  run.outcome.record.faults = {{0, first.kind, {"client-1"}, "", WorldTime{}, WorldTime{length}}};
  run.outcome.scenario.faults = {first};
  run.outcome.record.healed_at = WorldTime{20s};
  Belief& hold = run.outcome.record.beliefs.emplace_back();
  hold.to = WorldTime{3s};
  hold.end = BeliefEnd::released;
  std::vector<std::string> races;
  for (const Trial& next : further_timer_races(trial, run)) {
    for (const Attempt& one : next.attempts) {
      races.push_back(one.main.fault.detail + " " +
                      std::to_string(Duration(one.main.fault.amount) / 1ms));
    }
  }
  return races;
}

TEST(FurtherTimerRaces, AimJustBeforeTheTimerThatWasFoundAndLookForTheNext) {
  EXPECT_THAT(races_after(2010ms), ElementsAre("reply-before 1995", "reply-after 2010"));
}

TEST(FurtherTimerRaces, GoOnAfterATimerThatWasDueAtOnce) {
  EXPECT_THAT(races_after(12ms), ElementsAre("reply-before 0", "reply-after 12"));
}

TEST(FurtherTimerRaces, EndWithTheThirdTimer) {
  EXPECT_THAT(races_after(2010ms, 2), ElementsAre("reply-before 1995"));
}

TEST(FurtherTimerRaces, HoldARenewalUntilTheEndOfTheWorkHoweverManyTimersComeFirst) {
  EXPECT_THAT(races_after(2010ms, 2, 4), ElementsAre("reply-before 1995", "reply-after 2995"));
  EXPECT_THAT(races_after(2010ms, 3, 4), ElementsAre("reply-before 1995"));
  EXPECT_THAT(races_after(3010ms, 2, 4), ElementsAre("reply-before 2995"));
}

TEST(FurtherTimerRaces, LetARefusedAcquireWaitOnUntilTheLockIsFree) {
  const Fault first{"timer-race", {"self"}, {}, 8s, 0, std::string(timer_race::call_after)};
  const Trial trial{.scenario = {},
                    .attempts = {{.main = {.fault = first}, .condition = conditions::timer_race}}};
  TrialRun run{.outcome = {}, .attempts_of_faults = {0}};
  run.outcome.scenario.faults = {first};
  Record& record = run.outcome.record;
  record.faults = {{0, first.kind, {"client-1"}, "", WorldTime{1s}, WorldTime{1500ms}}};
  record.healed_at = WorldTime{20s};
  Belief& hold = record.beliefs.emplace_back();
  hold.to = WorldTime{2s};
  hold.end = BeliefEnd::released;
  const auto log = std::make_shared<EventLog>();
  record.events = log;
  Event& call = log->events.emplace_back();
  call.client = "client-1";
  call.answered = WorldTime{1501ms};
  call.locks = {{.lock = "job"}};
  EXPECT_EQ(further_timer_races(trial, run).back().scenario.faults.at(0).lasts, 1005ms);
  call.locks.front().succeeded = true;
  EXPECT_THAT(further_timer_races(trial, run).back().scenario.faults, ElementsAre());
}

TEST(FurtherTimerRaces, LetALateRenewalArriveBeforeTheRivalThatOvertookIt) {
  const Fault first{"timer-race", {"self"}, {}, 8s, 0, std::string(timer_race::call_after)};
  const Trial trial{
      .scenario = {},
      .attempts = {{.main = {.fault = first, .position = 4}, .condition = conditions::timer_race}}};
  TrialRun run{.outcome = {}, .attempts_of_faults = {0}};
  run.outcome.scenario.faults = {first};
  Record& record = run.outcome.record;
  record.faults = {{0, first.kind, {"client-1"}, "", WorldTime{1s}, WorldTime{1510ms}}};
  record.healed_at = WorldTime{20s};
  record.events = std::make_shared<EventLog>();
  record.beliefs.resize(2);
  record.beliefs[0].to = WorldTime{1500ms};
  record.beliefs[0].end = BeliefEnd::released;
  record.beliefs[1].from = WorldTime{1506ms};
  EXPECT_EQ(further_timer_races(trial, run).back().scenario.faults.at(0).lasts, 503ms);
  record.beliefs[1].from = WorldTime{1600ms};
  EXPECT_THAT(further_timer_races(trial, run).back().scenario.faults, ElementsAre());
}

TEST(FurtherTimerRaces, DoNotFollowARaceThatFoundNoTimer) {
  EXPECT_THAT(races_after(21ms), ElementsAre());
  EXPECT_THAT(races_after(8s), ElementsAre());
}

TEST(FurtherTimerRaces, FollowATimerThatEndedTheRaceJustAfterTheSearchForOne) {
  EXPECT_FALSE(races_after(21'200us).empty());
}

}  // namespace
}  // namespace lockstep::assess
