// The plan for real programs, which watches an application in memory.
#include <gmock/gmock.h>

#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"
#include "harness/assess/plan/narrowed_plan.hpp"
#include "harness/assess/plan/point_rules.hpp"
#include "harness/assess/plan/point_trials.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::assess {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::IsSupersetOf;
using tests::FakeApplication;
using tests::FakeRequest;

constexpr Duration lease_of_app = 6s;

int counts_under_lock(FakeRequest& request) {
  if (!request.lock("job", lease_of_app)) return 409;
  request.add_one("sum");
  request.unlock("job");
  return 200;
}

int transfers_in_transaction(FakeRequest& request) {
  request.begin();
  request.increment("debits");
  request.increment("credits");
  request.commit();
  request.increment("sent");
  return 200;
}

std::unique_ptr<Plan> plan_for_fake(const FaultSelection& selection = {}) {
  return std::make_unique<NarrowedPlan>(
      plan_for_programs({.base = FakeApplication::scenario(), .faults = {}}, selection), selection,
      std::vector<SavedTrial>());
}

/// The round with the faults.
std::vector<Trial> trials_for(Plan& plan, tests::FakeHandler handler) {
  FakeApplication app(std::move(handler));
  app.invariant = [](const tests::FakeData&, std::int64_t) { return true; };
  for (;;) {
    std::vector<Trial> round = plan.next_round();
    if (plan.is_complete() || round.empty()) return round;
    for (const Trial& probe : round) plan.learn(probe, app.run_one(probe.scenario));
  }
}

std::vector<Attempt> attempts_of(const std::vector<Trial>& trials, const Condition& condition) {
  std::vector<Attempt> attempts;
  for (const Trial& trial : trials) {
    std::ranges::copy_if(trial.attempts, std::back_inserter(attempts),
                         [&](const Attempt& one) { return one.condition.covers(condition); });
  }
  return attempts;
}

/// Such as "SET sum".
std::set<std::string> statements_hit(const std::vector<Trial>& trials, const Condition& condition) {
  constexpr std::string_view before = "point: app sends ";
  std::set<std::string> statements;
  for (const Attempt& attempt : attempts_of(trials, condition)) {
    const std::string& point = attempt.main.fault.when.step;
    statements.insert(point.substr(before.size(), point.rfind(" to ") - before.size()));
  }
  return statements;
}

TEST(ProgramPlan, SearchesWithPairsOfToleratedFaultsBehindAWholePlan) {
  const auto plan = plan_for_fake();
  trials_for(*plan, counts_under_lock);
  ASSERT_TRUE(plan->has_search_left(false));
  const std::vector<Trial> round = plan->next_round();
  ASSERT_FALSE(round.empty());
  for (const Trial& trial : round) {
    EXPECT_TRUE(trial.is_optional && !trial.reports_risks);
    ASSERT_FALSE(trial.attempts.empty());
    for (const Attempt& attempt : trial.attempts) {
      EXPECT_TRUE(attempt.setup.has_value());
      EXPECT_LT(attempt.main.fault.lasts, lease_of_app / 2);
    }
  }
  const auto narrow = plan_for_fake({.is_all = false, .risks = {FaultId::pause}});
  trials_for(*narrow, counts_under_lock);
  EXPECT_FALSE(narrow->has_search_left(false));
}

TEST(ProgramPlan, LearnsTheLeaseFromTheRequests) {
  const auto plan = plan_for_fake();
  trials_for(*plan, counts_under_lock);
  EXPECT_TRUE(plan->type().lease_is_known);
  EXPECT_EQ(plan->type().lease, lease_of_app);
  EXPECT_EQ(plan->type().lifetime, GrantLifetime::lease);
}

TEST(ProgramPlan, PausesBrieflyBeforeEveryStatement) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), counts_under_lock);
  EXPECT_THAT(statements_hit(trials, conditions::short_pause),
              ElementsAre("DEL job", "GET sum", "SET sum", "SETNX job"));
  for (const Attempt& attempt : attempts_of(trials, conditions::short_pause))
    EXPECT_LT(attempt.main.fault.lasts, lease_of_app / 2);
}

TEST(ProgramPlan, PausesAndPartitionsAHolderBeyondItsLease) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), counts_under_lock);
  EXPECT_THAT(statements_hit(trials, conditions::long_pause), IsSupersetOf({"SET sum", "DEL job"}));
  EXPECT_THAT(statements_hit(trials, conditions::partition), Contains("GET sum"));
  for (const Condition& condition : {conditions::long_pause, conditions::partition}) {
    for (const Attempt& attempt : attempts_of(trials, condition))
      EXPECT_GT(attempt.main.fault.lasts, lease_of_app);
  }
}

TEST(ProgramPlan, InterruptsAHolderInEveryWay) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), counts_under_lock);
  for (const Condition& condition :
       {conditions::client_crash, conditions::sigterm, conditions::connection_reset,
        conditions::server_restart, conditions::server_clock, conditions::client_clock,
        conditions::long_work})
    EXPECT_THAT(statements_hit(trials, condition), Contains("GET sum")) << condition.summary;
}

std::vector<std::string> details_at(const Point& point, const Condition& condition) {
  Profile profile{.type = {}, .has_holds = true};
  profile.type.is_program = true;
  std::vector<std::string> details;
  for (const PointRule& rule : point_rules()) {
    if (!rule.condition.covers(condition)) continue;
    for (const PointFault& one : rule.faults_at(point, profile, FakeApplication::scenario()))
      details.push_back(one.fault.detail);
  }
  return details;
}

TEST(ProgramPlan, FailsEachCreationAndWriteOfASharedFileButNoOtherCall) {
  EXPECT_THAT(details_at({.name = "", .creates_file = true}, conditions::disk_error),
              ElementsAre("shared-full"));
  EXPECT_THAT(details_at({.name = "", .writes_file = true}, conditions::disk_error),
              ElementsAre("shared-full", "shared-write", "shared-sync"));
  EXPECT_THAT(details_at({.name = "", .changes = true}, conditions::disk_error), IsEmpty());
}

TEST(ProgramPlan, AlsoClosesTheConnectionInsteadOfTheReplyToAChange) {
  Point point{.name = "", .kind = PointVisit::Kind::request, .server = "redis-1", .recurs = true};
  EXPECT_THAT(details_at(point, conditions::connection_reset), ElementsAre(""));
  point.takes_effect = true;
  EXPECT_THAT(details_at(point, conditions::connection_reset), Contains("close"));
}

TEST(ProgramPlan, MakesJumpsOutagesAndSlowWorkOutlastTheLease) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), counts_under_lock);
  for (const Condition& condition : {conditions::server_clock, conditions::client_clock,
                                     conditions::outage, conditions::long_work}) {
    const std::vector<Attempt> attempts = attempts_of(trials, condition);
    EXPECT_FALSE(attempts.empty()) << condition.summary;
    for (const Attempt& attempt : attempts) {
      const Fault& fault = attempt.main.fault;
      EXPECT_GT(std::max(fault.lasts, Duration(fault.amount)), lease_of_app) << condition.summary;
    }
  }
}

TEST(ProgramPlan, KeepsASlowHolderWithinItsLease) {
  const std::vector<Attempt> attempts =
      attempts_of(trials_for(*plan_for_fake(), counts_under_lock), conditions::slow_holder);
  ASSERT_FALSE(attempts.empty());
  for (const Attempt& attempt : attempts) {
    EXPECT_GT(attempt.main.fault.lasts, lease_of_app / 2);
    EXPECT_LT(attempt.main.fault.lasts, lease_of_app);
  }
}

TEST(ProgramPlan, CrashesBeforeAndAfterACommitButNotInsideItsTransaction) {
  const std::set<std::string> crashes = statements_hit(
      trials_for(*plan_for_fake(), transfers_in_transaction), conditions::client_crash);
  EXPECT_THAT(crashes, IsSupersetOf({"COMMIT", "INCR sent"}));
  EXPECT_FALSE(crashes.contains("INCR credits"));
}

TEST(ProgramPlan, FailsEachStatementOfATransactionOnceAndTwice) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), transfers_in_transaction);
  EXPECT_THAT(statements_hit(trials, conditions::sql_error),
              ElementsAre("INCR credits", "INCR debits"));
  EXPECT_EQ(std::ranges::count_if(attempts_of(trials, conditions::sql_error),
                                  [](const Attempt& one) { return one.main.second.has_value(); }),
            2);
}

TEST(ProgramPlan, PausesBeyondTheLeaseOnABranchThatOnlyOneRequestTakes) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), [](FakeRequest& request) {
    if (!request.lock("job", lease_of_app)) return 409;
    request.add_one(request.number() == 5 ? "bonus" : "sum");
    request.unlock("job");
    return 200;
  });
  EXPECT_THAT(statements_hit(trials, conditions::long_pause), Contains("SET bonus"));
}

TEST(ProgramPlan, TriesItsLongestFaultsInTheHoldsOfEachLock) {
  const Point first{.name = "a", .recurs = true, .follows_effect = true, .is_in_hold = true};
  Observation seen{FakeApplication::scenario(), {first, first, first}};
  seen.points[0].locks = seen.points[1].locks = {"mail"};
  seen.points[1].name = "b";
  seen.points[2].name = "c";
  seen.points[2].locks = {"report"};
  const Profile profile{.type = {.is_program = true}, .has_holds = true, .stores = {"cache-1"}};
  std::vector<std::string> points;
  std::uint64_t skipped = 0;
  for (const std::vector<Trial>& trials : point_trials(seen, profile, true, {}, skipped)) {
    for (const Attempt& attempt : attempts_of(trials, conditions::outage))
      points.push_back(attempt.main.fault.when.step);
  }
  EXPECT_THAT(points, ElementsAre("a", "c"));
}

TEST(ProgramPlan, WaitsOnceForARivalThatAPassDoesNotNeed) {
  const Trial trial{
      .scenario = {},
      .attempts = {{.main = {}, .condition = conditions::long_pause, .waits_for_rival = true}}};
  const TrialRun run{{}, {true}, {0}, {false}};
  const std::vector<Trial> retries = retries_of(trial, run, true);
  ASSERT_EQ(retries.size(), 1U);
  EXPECT_TRUE(retries[0].attempts.at(0).was_prolonged);
  EXPECT_THAT(retries_of(retries[0], run, true), IsEmpty());
}

TEST(ProgramPlan, PausesAtTheLastUnitOfAQuota) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), [](FakeRequest& request) {
    if (request.get("used") < 5) request.increment("used");
    return 200;
  });
  std::set<std::uint32_t> occurrences;
  for (const Attempt& attempt : attempts_of(trials, conditions::short_pause)) {
    const Trigger& when = attempt.main.fault.when;
    if (when.step == tests::point_before("INCR used")) occurrences.insert(when.occurrence);
  }
  EXPECT_THAT(occurrences, ElementsAre(1, 5));
}

TEST(ProgramPlan, EndsARunWithAPauseBeforeAWriteThatLaterRequestsWouldReplace) {
  const std::vector<Trial> trials = trials_for(*plan_for_fake(), [](FakeRequest& request) {
    request.set("copy", request.increment("count"));
    return 200;
  });
  EXPECT_TRUE(std::ranges::any_of(trials, [](const Trial& trial) {
    return trial.attempts.size() == 1 && trial.attempts[0].placement == Attempt::Placement::last &&
           trial.attempts[0].main.fault.kind == FaultKindId::pause &&
           trial.attempts[0].main.fault.when.step == tests::point_before("SET copy") &&
           trial.scenario.programs.traffic == TrafficPattern::ending;
  }));
}

TEST(ProgramPlan, GivesEachRunOneKindOfFault) {
  for (const Trial& trial : trials_for(*plan_for_fake(), counts_under_lock)) {
    for (const Attempt& attempt : trial.attempts)
      EXPECT_TRUE(attempt.condition.covers(trial.conditions.front()));
  }
}

TEST(ProgramPlan, TriesOnlyTheSelectedFaults) {
  std::set<FaultId> tried;
  const auto plan = plan_for_fake({.is_all = false, .risks = {FaultId::client_crash}});
  for (const Trial& trial : trials_for(*plan, counts_under_lock)) {
    if (!trial.is_silent) tried.insert(trial.conditions.front().id);
  }
  EXPECT_THAT(tried, ElementsAre(FaultId::client_crash));
}

TEST(ProgramPlan, HasNoTrialsForProgramsThatChangeNothing) {
  const auto plan = plan_for_fake();
  EXPECT_THAT(trials_for(*plan,
                         [](FakeRequest& request) {
                           request.get("sum");
                           return 200;
                         }),
              IsEmpty());
  EXPECT_FALSE(plan->is_complete());
}

TEST(ProgramPlan, PartitionsPeersAsItDoesTheServersOfACluster) {
  const auto plan = plan_for_fake();
  FakeApplication app(counts_under_lock);
  std::vector<Trial> round = plan->next_round();
  for (; !plan->is_complete() && !round.empty(); round = plan->next_round()) {
    for (const Trial& probe : round) {
      Outcome of_peers = app.run_one(probe.scenario);
      of_peers.record.cluster.uses_datagrams = true;
      plan->learn(probe, of_peers);
    }
  }
  const auto is_partition = [](const Trial& one) {
    return !one.is_storm() && std::ranges::any_of(one.conditions, [](const Condition& condition) {
      return condition.recipe != nullptr && condition.recipe->kind == "partition";
    });
  };
  EXPECT_TRUE(std::ranges::any_of(round, is_partition));
}

TEST(ProgramPlan, ObservesAgainOnlyIfAThreadHasSpun) {
  for (const GiveUpReason reason : {GiveUpReason::other, GiveUpReason::spinning_thread}) {
    const auto plan = plan_for_fake();
    Outcome unfinished;
    unfinished.gave_up = "any words";
    unfinished.gave_up_because = reason;
    for (const Trial& probe : plan->next_round()) plan->learn(probe, unfinished);
    EXPECT_EQ(plan->next_round().empty(), reason == GiveUpReason::other);
  }
}

Trial with_required_pauses(std::size_t count) {
  const Attempt attempt{.main = {{"pause", {"self"}, {}, 1s}},
                        .condition = conditions::short_pause,
                        .rivalry = {.data = {"sum"}, .period = 4s},
                        .is_required = true};
  return {.scenario = {},
          .conditions = {conditions::short_pause},
          .attempts = std::vector(count, attempt)};
}

TEST(Retries, ProlongAFaultThatMetNoRivalOnce) {
  const TrialRun without_rival{{}, {true}, {0}, {false}};
  const std::vector<Trial> retries = retries_of(with_required_pauses(1), without_rival, true);
  ASSERT_EQ(retries.size(), 1U);
  EXPECT_GT(retries[0].attempts.at(0).main.fault.lasts, 4s);
  EXPECT_THAT(retries_of(retries[0], without_rival, true), IsEmpty());
}

TEST(Retries, MakeOnlyTheAttemptsThatTheRunDidNotReach) {
  const std::vector<Trial> retries = retries_of(
      with_required_pauses(3), {{}, {true, false, false}, {0}, {true, false, false}}, true);
  ASSERT_EQ(retries.size(), 1U);
  EXPECT_EQ(retries[0].attempts.size(), 2U);
  EXPECT_THAT(retries_of(with_required_pauses(1), {{}, {true}, {0}, {true}}, true), IsEmpty());
}

TEST(Retries, SplitARunWithoutAResultOnce) {
  const std::vector<Trial> halves = retries_of(with_required_pauses(4), {}, false);
  ASSERT_EQ(halves.size(), 2U);
  EXPECT_EQ(halves[0].attempts.size(), 2U);
  EXPECT_THAT(retries_of(halves[0], {}, false), IsEmpty());
}

}  // namespace
}  // namespace lockstep::assess
