// The classifier on outcomes that are written by hand.
#include "harness/assess/status/classify.hpp"

#include <gmock/gmock.h>

#include "core/events.hpp"

namespace lockstep::assess {
namespace {

constexpr WorldTime at(Duration since_start) {
  return WorldTime{} + since_start;
}

LockType program_with(GrantLifetime lifetime) {
  return {.lifetime = lifetime,
          .lease = 6s,
          .lease_is_known = true,
          .is_program = true,
          .tolerated_delay = 2s,
          .durable_servers = {"db-1"}};
}

/// Two replicas hold "job" from 1 s and from 8 s, and the property is violated at 9 s.
class FailedRun {
 public:
  explicit FailedRun(const std::string& property) {
    outcome_.scenario.lock = "redis-setpx";
    Record& record = outcome_.record;
    record.processes = {"app-1", "app-2"};
    record.ended_at = at(20s);
    record.events = log_;
    record.beliefs = {
        {.process = 0, .lock = "job", .owner = "#1", .from = at(1s), .to = at(10s), .holder = "#1"},
        {.process = 1, .lock = "job", .owner = "#2", .from = at(8s), .to = at(9s), .holder = "#2"}};
    Verdict verdict{.property = property,
                    .status = Status::violated,
                    .explanation = {},
                    .witness = {},
                    .at = at(9s)};
    if (property == "belief-exclusion") verdict.breach = {BreachKind::two_holds, 0, 1};
    outcome_.verdicts = {verdict};
  }

  FailedRun& after(Fault fault, Duration from = 2s) {
    outcome_.record.faults.push_back({outcome_.scenario.faults.size(), fault.kind, fault.targets,
                                      "", at(from), at(from + fault.lasts)});
    outcome_.scenario.faults.push_back(std::move(fault));
    return *this;
  }

  /// The first grant of `lock` expires at 7 s. If `is_taken_over`, the other replica gets it.
  FailedRun& with_expiry_of(const std::string& lock, bool is_taken_over) {
    for (const char* client : {"app-1", "app-2"})
      log_->events.push_back({.index = log_->events.size(), .client = client});
    log_->grants = {{.lock = lock,
                     .hold = {0, 0, 6s, GrantLoss::expired, at(7s)},
                     .from = at(1s),
                     .to = at(10s)}};
    if (is_taken_over)
      log_->grants.push_back({.lock = lock, .hold = {1, 1, 6s}, .from = at(8s), .to = at(9s)});
    return *this;
  }

  /// The first holder writes "sum", and an invariant reads `key`.
  FailedRun& with_invariant_on(const std::string& key) {
    log_->events.push_back({.protocol = Protocol::redis,
                            .accesses = {{DataAccess::Kind::overwrite, "sum", true}},
                            .client = "app-1",
                            .sent = at(9s)});
    log_->invariants.push_back({.has_passed = true, .objects = {key}});
    return *this;
  }

  /// After `with_expiry_of`, the first holder's release removes the grant of the second.
  FailedRun& with_late_release() {
    log_->grants.at(1).hold.deleted_by = log_->grants.at(0).hold.release;
    return *this;
  }

  /// The first holder dies with this message, and no property is violated.
  FailedRun& with_only_an_exit(std::string text) {
    outcome_.verdicts.clear();
    Op& acquire = outcome_.record.history.emplace_back();
    acquire.process = 0;
    acquire.f = "acquire";
    acquire.type = OpType::ok;
    outcome_.program_errors = {
        {.node = "app-1", .ending = "exited with code 1", .text = std::move(text), .at = at(9s)}};
    return *this;
  }

  /// After `with_invariant_on`, items are missing, although a request succeeded at that time.
  FailedRun& with_items_missing_despite_success_at(Duration sent) {
    ApplicationLog& application = outcome_.record.application;
    application.invariants = {{.name = "all are done", .lacks_items = true}};
    application.requests = {{at(sent), "app-1", "POST /", RequestResult::succeeded}};
    return *this;
  }

  FailedRun& with_statement_timeout() {
    log_->events.push_back({.has_timeout = true});
    return *this;
  }

  /// Both replicas poll Redis near the end, and the second one gets this result.
  FailedRun& with_late_polls(EventResult::Status status, std::vector<LockOperation> locks = {}) {
    Event poll{.protocol = Protocol::redis,
               .result = {EventResult::Status::ok},
               .client = "app-1",
               .sent = at(18s)};
    log_->events.push_back(poll);
    poll.client = "app-2";
    poll.result.status = status;
    poll.locks = std::move(locks);
    log_->events.push_back(poll);
    return *this;
  }

  Outcome& outcome() { return outcome_; }

  /// "bug data-damage", "risk pause" or "nothing".
  std::string result(const LockType& type,
                     const Condition& condition = conditions::contention) const {
    const std::optional<Symptom> symptom =
        classify(outcome_, {.scenario = {}, .conditions = {condition}}, type);
    return symptom ? std::string(name_of(symptom->kind)) + " " + symptom->id : "nothing";
  }

 private:
  std::shared_ptr<EventLog> log_ = std::make_shared<EventLog>();
  Outcome outcome_;
};

Fault fault(std::string kind, std::string target, Duration lasts = {}, std::string detail = {}) {
  return {.kind = std::move(kind),
          .targets = {std::move(target)},
          .when = {},
          .lasts = lasts,
          .detail = std::move(detail)};
}

struct Row {
  Fault fault;
  GrantLifetime lifetime;
  std::string expected;
};

TEST(Classifier, DamageIsABugExactlyIfTheTypeOfLockToleratesTheFault) {
  const std::string bug = "bug data-damage";
  for (const Row& row : std::vector<Row>{
           {fault("crash", "app-1", 1s), GrantLifetime::lease, bug},
           {fault("sigterm", "app-1", 1s), GrantLifetime::connection, bug},
           {fault("pause", "app-1", 2s), GrantLifetime::lease, bug},
           {fault("pause", "app-1", 7s), GrantLifetime::lease, "risk pause"},
           {fault("partition", "app-1", 7s), GrantLifetime::lease, "risk partition"},
           {fault("connection-reset", "app-1"), GrantLifetime::lease, bug},
           {fault("connection-reset", "app-1"), GrantLifetime::transaction, bug},
           {fault("connection-reset", "app-1"), GrantLifetime::connection, "risk connection-reset"},
           {fault("sql-error", "app-1"), GrantLifetime::connection, bug},
           {fault("sql-error", "app-1", {}, "timeout"), GrantLifetime::connection,
            "note sql-timeout"},
           {fault("http-error", "app-1"), GrantLifetime::transaction, bug},
           {fault("slow-disk", "db-1", 5s), GrantLifetime::transaction, bug},
           {fault("crash", "db-1", 200ms), GrantLifetime::transaction, bug},
           {fault("crash", "db-1", 200ms), GrantLifetime::connection, "risk server-restart"},
           {fault("crash", "cache-1", 200ms), GrantLifetime::lease, "risk server-restart"},
           {fault("clock-jump", "app-1"), GrantLifetime::lease, "risk client-clock-jump"},
           {fault("clock-jump", "cache-1"), GrantLifetime::lease, "risk server-clock-jump"}}) {
    EXPECT_EQ(FailedRun("invariants").after(row.fault).result(program_with(row.lifetime)),
              row.expected)
        << row.fault.kind << " of " << row.fault.targets.front();
  }
}

TEST(Classifier, AStatementTimeoutIsARiskIfTheProgramSetsOne) {
  EXPECT_EQ(FailedRun("invariants")
                .after(fault("sql-error", "app-1", {}, "timeout"))
                .with_statement_timeout()
                .result(program_with(GrantLifetime::connection)),
            "risk sql-timeout");
}

TEST(Classifier, AFailureWithoutAFaultIsABugEvenIfALeaseRanOut) {
  const LockType type = program_with(GrantLifetime::lease);
  EXPECT_EQ(FailedRun("invariants").with_expiry_of("job", true).result(type), "bug data-damage");
  EXPECT_EQ(FailedRun("belief-exclusion").with_expiry_of("job", true).result(type),
            "bug two-holders");
}

TEST(Classifier, OnlyALeaseThatTakesPartExcusesAShortPause) {
  const LockType type = program_with(GrantLifetime::lease);
  const Fault pause = fault("pause", "app-1", 1s);
  EXPECT_EQ(FailedRun("invariants").after(pause).with_expiry_of("job", true).result(type),
            "risk pause");
  EXPECT_EQ(FailedRun("invariants").after(pause).with_expiry_of("throttle", false).result(type),
            "bug data-damage");
}

TEST(Classifier, APauseExcusesTheExpiryButNotAReleaseOfTheNextGrant) {
  FailedRun run("belief-exclusion");
  run.after(fault("pause", "app-1", 7s)).with_expiry_of("job", true);
  EXPECT_EQ(run.result(program_with(GrantLifetime::lease)), "risk pause");
  EXPECT_EQ(run.with_late_release().result(program_with(GrantLifetime::lease)),
            "bug foreign-release");
}

TEST(Classifier, AnExitWithAnErrorIsABugUnlessACallWasMadeToFail) {
  const LockType type = program_with(GrantLifetime::lease);
  const auto exits_with = [](const char* text) {
    return FailedRun("invariants").with_only_an_exit(text);
  };
  EXPECT_EQ(exits_with("KeyError").result(type), "bug program-error");
  EXPECT_EQ(exits_with("KeyError").after(fault("pause", "app-1", 1s)).result(type),
            "bug program-error");
  EXPECT_EQ(exits_with("KeyError").after(fault("connection-reset", "app-1")).result(type),
            "nothing");
  EXPECT_EQ(exits_with("").result(type), "nothing");
}

TEST(Classifier, APauseDoesNotExcuseWorkThatStaysUndoneAfterIt) {
  const auto result_if_last_request_is_at = [](Duration sent) {
    return FailedRun("invariants")
        .after(fault("pause", "app-1", 7s))
        .with_invariant_on("sum")
        .with_items_missing_despite_success_at(sent)
        .result(program_with(GrantLifetime::lease));
  };
  EXPECT_EQ(result_if_last_request_is_at(5s), "risk pause");
  EXPECT_EQ(result_if_last_request_is_at(15s), "bug data-damage");
}

TEST(Classifier, AFaultAfterTheViolationExcusesNothing) {
  EXPECT_EQ(FailedRun("belief-exclusion")
                .after(fault("pause", "app-1", 7s), 12s)
                .result(program_with(GrantLifetime::lease)),
            "bug two-holders");
}

TEST(Classifier, TwoHoldersAreOnlyANoteIfAnInvariantShowsThatTheDataIsIntact) {
  FailedRun run("belief-exclusion");
  run.after(fault("pause", "app-1", 7s));
  EXPECT_EQ(run.result(program_with(GrantLifetime::lease)), "risk pause");
  EXPECT_EQ(run.with_invariant_on("other").result(program_with(GrantLifetime::lease)),
            "risk pause");
  EXPECT_EQ(run.with_invariant_on("sum").result(program_with(GrantLifetime::lease)), "note pause");
}

TEST(Classifier, WhatStaysBrokenIsABugAfterAnyFault) {
  for (const auto& [property, id] : {std::pair("deadlock-freedom", "bug stuck-lock"),
                                     std::pair("replicas-recover", "bug no-recovery"),
                                     std::pair("servers-survive", "bug server-failure"),
                                     std::pair("no-message-storm", "bug message-storm")}) {
    EXPECT_EQ(FailedRun(property)
                  .after(fault("crash", "cache-1", 1s))
                  .result(program_with(GrantLifetime::lease)),
              id);
  }
}

TEST(Classifier, AStormBlamesNoBuiltInLockForAStall) {
  FailedRun run("deadlock-freedom");
  Trial trial{.scenario = run.outcome().scenario, .conditions = {conditions::client_crash}};
  EXPECT_EQ(classify(run.outcome(), trial, {}).value().id, "stuck-lock");
  trial.conditions.push_back(conditions::storm);
  EXPECT_FALSE(classify(run.outcome(), trial, {}));
}

TEST(Classifier, ALockThatIsStuckAfterARealServerLostItsDiskIsARisk) {
  EXPECT_EQ(FailedRun("deadlock-freedom")
                .after(fault("state-loss", "db-1", 1s))
                .result(program_with(GrantLifetime::session)),
            "risk state-loss");
}

TEST(Classifier, AStallAfterARestartIsARiskOnlyIfTheClientsWaitForLostData) {
  using enum EventResult::Status;
  const auto after_restart_of = [](const std::string& server) {
    return FailedRun("deadlock-freedom").after(fault("crash", server, 1s));
  };
  const LockType type = program_with(GrantLifetime::lease);
  EXPECT_EQ(after_restart_of("cache-1").with_late_polls(ok).result(type), "risk server-restart");
  EXPECT_EQ(after_restart_of("db-1").with_late_polls(ok).result(type), "bug stuck-lock");
  EXPECT_EQ(after_restart_of("cache-1").result(type), "bug stuck-lock");
  EXPECT_EQ(after_restart_of("cache-1").with_late_polls(error).result(type), "bug stuck-lock");
  EXPECT_EQ(after_restart_of("cache-1").with_late_polls(pending).result(type), "bug stuck-lock");
  EXPECT_EQ(after_restart_of("cache-1").with_late_polls(ok, {{.lock = "job"}}).result(type),
            "bug stuck-lock");
}

TEST(Classifier, AStallAfterAFailoverIsARiskOnlyIfARestartedServerLedAgain) {
  FailedRun run("deadlock-freedom");
  run.after(fault("crash", "store-1", 5s)).with_late_polls(EventResult::Status::ok);
  Record& record = run.outcome().record;
  record.cluster.groups = {
      {.name = "store", .nodes = {"store-1", "store-2"}, .keeps_grants = false}};
  record.leaders = {{"store-1", 0, at(0s), at(2s)}, {"store-2", 0, at(4s)}};
  EXPECT_EQ(run.result(program_with(GrantLifetime::lease)), "bug stuck-lock");
  record.leaders.push_back({"store-1", 0, at(7s)});
  EXPECT_EQ(run.result(program_with(GrantLifetime::lease)), "risk failover");
}

TEST(Classifier, AModelAndAProgramGetOneResult) {
  struct Pair {
    Condition condition;
    Fault fault;
  };
  for (const GrantLifetime lifetime :
       {GrantLifetime::lease, GrantLifetime::session, GrantLifetime::connection}) {
    for (const Pair& pair : std::vector<Pair>{
             {conditions::client_crash, fault("crash", "app-1", 1s)},
             {conditions::sigterm, fault("sigterm", "app-1", 1s)},
             {conditions::long_pause, fault("pause", "app-1", 7s)},
             {conditions::partition, fault("partition", "app-1", 7s)},
             {conditions::server_restart.assumed_away(), fault("crash", "cache-1", 1s)}}) {
      FailedRun run("belief-exclusion");
      run.after(pair.fault);
      EXPECT_EQ(run.result({.lifetime = lifetime}, pair.condition),
                run.result(program_with(lifetime)))
          << pair.condition.summary;
    }
  }
}

TEST(Classifier, AnErrorInLockstepIsNoFinding) {
  FailedRun run("belief-exclusion");
  run.outcome().scenario.workload = "counter";
  run.outcome().failure = "no node named \"redis-2\"";
  EXPECT_EQ(run.result({}), "nothing");
}

TEST(AcceptedCrash, ExcusesTheErrorOfAClientThatWaitedForTheDeadOne) {
  LockType type = program_with(GrantLifetime::lease);
  FailedRun run("");
  run.with_only_an_exit("no leader").after({"crash", {"app-2"}, {}, 1s});
  EXPECT_EQ(run.result(type), "bug program-error");
  type.may_outlive_holder = true;
  EXPECT_EQ(run.result(type), "nothing");
}

TEST(AcceptedCrash, ExcusesAStuckLockOnlyIfItHasNoLeaseAndItsClientDied) {
  LockType type = program_with(GrantLifetime::lease);
  const auto stuck_after = [](const char* kind) {
    return FailedRun("deadlock-freedom").after({kind, {"app-1"}, {}, 1s});
  };
  EXPECT_EQ(stuck_after("crash").result(type), "bug stuck-lock");
  type.may_outlive_holder = true;
  EXPECT_EQ(stuck_after("crash").result(type), "risk client-crash");
  EXPECT_EQ(stuck_after("sigint").result(type), "risk sigint");
  EXPECT_EQ(stuck_after("sigterm").result(type), "risk sigterm");
  EXPECT_EQ(stuck_after("sigterm").after({"crash", {"app-2"}, {}, 1s}).result(type),
            "risk client-crash");
  EXPECT_EQ(stuck_after("connection-reset").result(type), "bug stuck-lock");
  const Trial without_risks{
      .scenario = {}, .conditions = {conditions::sigint}, .reports_risks = false};
  EXPECT_TRUE(classify(stuck_after("sigint").outcome(), without_risks, type));
  const LockOperation leased{.lock = "job", .lease = 6s};
  EXPECT_EQ(stuck_after("crash").with_late_polls(EventResult::Status::ok, {leased}).result(type),
            "bug stuck-lock");
}

}  // namespace
}  // namespace lockstep::assess
