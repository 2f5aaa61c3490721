// Rivals, roles and the final phase, on records that are written by hand.
#include "harness/assess/plan/turns.hpp"

#include <gmock/gmock.h>

#include "core/scenario.hpp"
#include "harness/assess/experiments/wait_order.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/preconditions.hpp"
#include "harness/assess/status/stalls.hpp"

namespace lockstep::assess {
namespace {

/// Three workers that report their holds, and that Lockstep starts again.
class ReportedLock : public testing::Test {
 protected:
  ReportedLock() {
    record.processes = {"app-1", "app-2", "app-3", "app-4"};
    record.events = log;
    record.healed_at = record.ended_at = WorldTime(30s);
    programs.rival_interval = 3s;
  }

  void tries(const std::string& client, Duration at) {
    log->events.push_back({.protocol = Protocol::redis,
                           .shape = "SETNX job",
                           .accesses = {{DataAccess::Kind::create, "job"}},
                           .index = log->events.size(),
                           .client = client,
                           .sent = WorldTime(at),
                           .answered = WorldTime(at + 1ms)});
  }

  void holds(Duration from, std::optional<Duration> to) {
    tries("app-1", from - 2ms);
    record.beliefs.push_back({.lock = "job",
                              .owner = {},
                              .from = WorldTime(from),
                              .to = to ? WorldTime(*to) : never,
                              .end = to ? BeliefEnd::released : BeliefEnd::run_ended});
  }

  void suffers(const std::string& kind, Duration from, Duration length) {
    outcome.scenario.faults = {{kind, {"self"}, {.step = "point: any"}, length}};
    record.faults = {{0, kind, {"app-1"}, "a fault", WorldTime(from), WorldTime(from + length)}};
  }

  LockTurns learned_turns() {
    add_learned_turns(outcome.scenario, outcome);
    return programs.turns;
  }

  bool has_tested_pause_beyond(Duration lease) const {
    const Trial trial{.scenario = {},
                      .attempts = {{.main = {outcome.scenario.faults.front()},
                                    .condition = conditions::long_pause,
                                    .rivalry = {.is_about_reported_hold = true, .lease = lease}}}};
    return preconditions_met(trial, {outcome, {true}, {0}}).at(0);
  }

  std::shared_ptr<EventLog> log = std::make_shared<EventLog>();
  Outcome outcome;
  Record& record = outcome.record;
  ProgramRun& programs = outcome.scenario.programs;
};

TEST_F(ReportedLock, MustBeHeldAfterAFaultIfItIsHeldAgainWithoutOne) {
  holds(1s, 2s);
  holds(3s, 4s);
  EXPECT_EQ(learned_turns(), LockTurns::repeated);
  EXPECT_FALSE(programs.attempts.empty());
  suffers("crash", 5s, 1s);
  EXPECT_EQ(stall_in(outcome), "nobody got the lock after a fault");
  holds(9s, 10s);
  EXPECT_EQ(stall_in(outcome), "");
}

TEST_F(ReportedLock, MayStayWithItsLeader) {
  holds(1s, std::nullopt);
  EXPECT_EQ(learned_turns(), LockTurns::kept);
  suffers("connection-reset", 5s, 0s);
  EXPECT_EQ(stall_in(outcome), "");
}

TEST_F(ReportedLock, ThatIsHeldOnceHasNoWaitersAndPassesOnlyIfThatIsDeclared) {
  holds(1s, 2s);
  tries("app-2", 9s);
  EXPECT_EQ(learned_turns(), LockTurns::unknown);
  EXPECT_TRUE(programs.attempts.empty());
  suffers("crash", 5s, 1s);
  EXPECT_NE(stall_in(outcome), "");
  programs.turns = LockTurns::once;
  EXPECT_EQ(learned_turns(), LockTurns::once);
  EXPECT_EQ(stall_in(outcome), "");
}

TEST_F(ReportedLock, GetsTimeForTheScheduleOfItsClients) {
  holds(1s, 2s);
  holds(61s, 62s);
  learned_turns();
  EXPECT_EQ(programs.period, 59s);
}

TEST_F(ReportedLock, IsNotCalledStuckIfItsWorkAlsoEndsWithoutFaults) {
  holds(1s, 2s);
  holds(3s, 4s);
  learned_turns();
  outcome.scenario.duration = 30s;
  Outcome control = outcome;
  suffers("crash", 5s, 1s);
  outcome.verdicts = {{.property = "deadlock-freedom",
                       .status = Status::violated,
                       .explanation = {},
                       .witness = {}}};
  const auto is_excused = [&] {
    return stalls_without_faults(outcome, {FindingKind::bug, "stuck-lock", "deadlock-freedom"},
                                 [&](const Scenario&) { return control; });
  };
  EXPECT_TRUE(is_excused());
  control.record.beliefs.back().to = WorldTime(31s);
  EXPECT_FALSE(is_excused());
}

TEST_F(ReportedLock, HasCompetitionIfAnotherClientWasOnlyRefused) {
  holds(1s, 5s);
  EXPECT_FALSE(had_rival_attempt(record));
  tries("app-2", 2s);
  EXPECT_TRUE(had_rival_attempt(record));
}

TEST_F(ReportedLock, IsTestedByALongPauseOnlyIfARivalCameAfterTheLease) {
  holds(1s, 15s);
  suffers("pause", 1s, 12s);
  tries("app-2", 9s);
  EXPECT_FALSE(has_tested_pause_beyond(10s));
  tries("app-2", 12s);
  EXPECT_TRUE(has_tested_pause_beyond(10s));
}

TEST_F(ReportedLock, IsTestedByARestartOnlyIfTheServerHasServedARivalSince) {
  holds(1s, 15s);
  suffers("pause", 1s, 3s);
  const Fault restart{"crash", {"db-1"}, {.step = "point: any"}, 1s};
  outcome.scenario.faults.push_back(restart);
  record.faults.push_back({1, "crash", {"db-1"}, "", WorldTime(1s), WorldTime(2s)});
  const Trial trial{.scenario = {},
                    .attempts = {{.main = {.fault = restart, .holds_client = 3s},
                                  .condition = conditions::server_restart,
                                  .rivalry = {.is_about_reported_hold = true}}}};
  tries("app-2", 3s);
  EXPECT_TRUE(preconditions_met(trial, {outcome, {true}, {0, 0}}).at(0));
  log->events.back().result.status = EventResult::Status::error;
  EXPECT_FALSE(preconditions_met(trial, {outcome, {true}, {0, 0}}).at(0));
}

TEST_F(ReportedLock, CannotHaveLostAHiddenLeaseThatHadOnlyJustBegun) {
  holds(1s, 9s);
  holds(1100ms, 9s);
  Verdict overlap;
  overlap.breach.first = 0;
  overlap.breach.second = 1;
  EXPECT_TRUE(overlaps_within_lease(record, overlap, {.tolerated_delay = 1s}));
  record.beliefs[1].from = WorldTime(3s);
  EXPECT_FALSE(overlaps_within_lease(record, overlap, {.tolerated_delay = 1s}));
}

TEST_F(ReportedLock, HasAWaiterInARoleOnlyIfAnotherOneIsBehindIt) {
  holds(1s, 15s);
  const std::set<std::string> points{"tries"};
  WaitOrder order(points);
  const auto after = [&](const std::string& point, const std::string& client, Duration at) {
    order.on_visit(point, client, record, WorldTime(at));
    return order.waiter_in(Victim::first_waiter, record, WorldTime(at)) + "," +
           order.waiter_in(Victim::middle_waiter, record, WorldTime(at));
  };
  EXPECT_EQ(after("tries", "app-1", 2s), ",");
  EXPECT_EQ(after("tries", "app-3", 3s), ",");
  EXPECT_EQ(after("works", "app-4", 4s), ",");
  EXPECT_EQ(after("tries", "app-2", 5s), "app-3,");
  EXPECT_EQ(after("tries", "app-4", 6s), "app-3,app-2");
}

}  // namespace
}  // namespace lockstep::assess
