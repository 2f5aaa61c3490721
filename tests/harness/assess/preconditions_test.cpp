// Whether a trial could have failed, on records that are written by hand.
#include "harness/assess/status/preconditions.hpp"

#include <gmock/gmock.h>

#include "core/datagram_log.hpp"

namespace lockstep::assess {
namespace {

struct OneWrite {
  std::string client;
  std::string key;
  Duration sent;
};

/// The fault hits app-1 from 2 s to 4 s. Its rivals use "sum", once in each `period`.
bool could_fail(const std::string& kind, const Condition& condition, const OneWrite& write,
                Duration period = 10s, const std::set<std::string>& locks = {}) {
  const Fault fault{kind, {"self"}, {.step = "point: any"}, 2s};
  const Trial trial{.scenario = {},
                    .attempts = {{.main = {fault},
                                  .condition = condition,
                                  .rivalry = {.data = {"sum"}, .period = period, .locks = locks}}}};
  const auto log = std::make_shared<EventLog>();
  log->events.push_back({.protocol = Protocol::redis,
                         .action = Event::Action::write,
                         .accesses = {{DataAccess::Kind::overwrite, write.key, true}},
                         .client = write.client,
                         .sent = WorldTime(write.sent),
                         .answered = WorldTime(write.sent + 1ms)});
  TrialRun run{{}, {true}, {0}};
  run.outcome.scenario.faults = {fault};
  Record& record = run.outcome.record;
  record.faults = {{0, kind, {"app-1"}, "", WorldTime(2s), WorldTime(4s)}};
  record.healed_at = record.ended_at = WorldTime(20s);
  record.events = log;
  return preconditions_met(trial, run).at(0);
}

TEST(Preconditions, APauseNeedsAnotherClientAtTheSameDataMeanwhile) {
  EXPECT_TRUE(could_fail("pause", conditions::short_pause, {"app-2", "sum", 3s}));
  for (const OneWrite& write : {OneWrite{"app-1", "sum", 3s}, OneWrite{"app-2", "hits", 3s},
                                OneWrite{"app-2", "sum", 1s}, OneWrite{"app-2", "sum", 5s}})
    EXPECT_FALSE(could_fail("pause", conditions::short_pause, write));
}

TEST(Preconditions, ARivalThatWorkedForItsWholePeriodWasKeptOut) {
  EXPECT_TRUE(could_fail("pause", conditions::short_pause, {"app-2", "hits", 3s}, 1s));
}

TEST(Preconditions, AFaultForOneLockNeedsARivalAtThatLock) {
  const auto has_rival = [](const std::string& key) {
    return could_fail("pause", conditions::short_pause, {"app-2", key, 3s}, 1s, {"job"});
  };
  EXPECT_TRUE(has_rival("sum"));
  EXPECT_FALSE(has_rival("hits"));
}

TEST(Preconditions, ADatagramOfAnotherClientDuringAPauseIsRivalry) {
  const Fault fault{"pause", {"self"}, {.step = "point: any"}, 2s};
  Trial trial{
      .scenario = {},
      .attempts = {
          {.main = {fault}, .condition = conditions::short_pause, .rivalry = {.data = {"sum"}}}}};
  trial.attempts.front().rivalry.is_about_reported_hold = true;
  for (const char* sender : {"app-1", "app-2", "store-2"}) {
    TrialRun run{{}, {true}, {0}};
    run.outcome.scenario.faults = {fault};
    Record& record = run.outcome.record;
    record.processes = {"app-1", "app-2"};
    record.faults = {{0, "pause", {"app-1"}, "", WorldTime(2s), WorldTime(4s)}};
    record.healed_at = record.ended_at = WorldTime(20s);
    record.events = std::make_shared<EventLog>();
    record.datagrams = std::make_shared<DatagramLog>(
        DatagramLog{{{.at = WorldTime(3s), .from = sender, .to = "store-1", .kind = "peek"}}});
    EXPECT_EQ(preconditions_met(trial, run).at(0), sender == record.processes.back()) << sender;
  }
}

TEST(Preconditions, ARivalThatBeginsToWaitForAFileLockDuringAPauseWasKeptOut) {
  const Fault fault{"pause", {"self"}, {.step = "point: any"}, 2s};
  Trial trial{
      .scenario = {},
      .attempts = {
          {.main = {fault}, .condition = conditions::short_pause, .rivalry = {.data = {"sum"}}}}};
  trial.attempts.front().rivalry.is_about_reported_hold = true;
  for (const Duration asks : {3s, 5s}) {
    const auto log = std::make_shared<EventLog>();
    log->events.push_back({.protocol = Protocol::file,
                           .locks = {{.lock = "job.lock"}},
                           .client = "app-2",
                           .sent = WorldTime(6s)});
    PointVisit& visit = log->visits.emplace_back();
    visit = {.point = "", .kind = PointVisit::Kind::file_call, .client = "app-2"};
    visit.at = WorldTime(asks);
    visit.event = 0;
    TrialRun run{{}, {true}, {0}};
    run.outcome.scenario.faults = {fault};
    Record& record = run.outcome.record;
    record.faults = {{0, fault.kind, {"app-1"}, "", WorldTime(2s), WorldTime(4s)}};
    record.healed_at = record.ended_at = WorldTime(20s);
    record.events = log;
    EXPECT_EQ(preconditions_met(trial, run).at(0), asks == 3s);
  }
}

TEST(Preconditions, ACrashNeedsALaterUseOfTheDataByAnyClient) {
  EXPECT_TRUE(could_fail("crash", conditions::client_crash, {"app-1", "sum", 9s}));
  EXPECT_FALSE(could_fail("crash", conditions::client_crash, {"app-2", "sum", 1s}));
}

TEST(Preconditions, AnErrorThatWaitsUntilAllFaultsEndHasMetNoCall) {
  Record record;
  record.events = std::make_shared<EventLog>();
  record.healed_at = WorldTime(20s);
  for (const char* kind : {"sql-error", "http-error", "connection-reset"}) {
    EXPECT_TRUE(was_met_by_call({0, kind, {"app-1"}, "", WorldTime(2s), WorldTime(3s)}, record));
    EXPECT_FALSE(was_met_by_call({0, kind, {"app-1"}, "", WorldTime(2s), WorldTime(20s)}, record));
  }
}

Record with_overlapping_holds(std::int64_t count, const Belief& model) {
  Record record;
  record.events = std::make_shared<EventLog>();
  record.processes = {"app-1", "app-2", "app-3", "app-4"};
  record.healed_at = WorldTime(20s);
  for (std::int64_t process = 0; process < count; ++process) {
    Belief& hold = record.beliefs.emplace_back(model);
    hold.process = process;
    hold.owner = std::to_string(process);
    hold.from = WorldTime(process * 1s);
  }
  return record;
}

TEST(Preconditions, ReadersAloneDoNotTestTheirLock) {
  Record record = with_overlapping_holds(3, {.lock = "job", .owner = {}, .shared = true});
  EXPECT_FALSE(has_reached_limit(record));
  record.beliefs.back().shared = false;
  EXPECT_TRUE(has_reached_limit(record));
}

TEST(Preconditions, ASemaphoreIsTestedOnlyIfAllOfItsPermitsWereInUse) {
  const Belief permit{.lock = "job", .owner = {}, .permits = 3};
  EXPECT_FALSE(has_reached_limit(with_overlapping_holds(2, permit)));
  EXPECT_TRUE(has_reached_limit(with_overlapping_holds(3, permit)));
}

}  // namespace
}  // namespace lockstep::assess
