// What a run shows about the use of a reported lock, on records that are written by hand.
#include "checker/usage/lock_use.hpp"

#include <gmock/gmock.h>

#include "checker/usage/abandoned_keys.hpp"
#include "checker/usage/waits.hpp"

namespace lockstep {
namespace {

class UsedLock : public testing::Test {
 protected:
  UsedLock() {
    record.processes = {"app-1", "app-2"};
    log.connections = {{.client = "app-1"}, {.client = "app-2"}};
  }

  /// Every command but GET writes.
  Event& sends(std::size_t client, const std::string& command, const std::string& key,
               Duration at) {
    const auto kind = command == "GET"   ? DataAccess::Kind::read
                      : command == "DEL" ? DataAccess::Kind::remove
                                         : DataAccess::Kind::overwrite;
    return log.events.emplace_back(Event{.protocol = Protocol::redis,
                                         .shape = command,
                                         .accesses = {{kind, key}},
                                         .index = log.events.size(),
                                         .client = record.processes.at(client),
                                         .connection = client,
                                         .sent = WorldTime(at),
                                         .answered = WorldTime(at + 1ms)});
  }

  void holds(std::int64_t client, const std::string& lock, Duration from, Duration to) {
    record.beliefs.push_back({.process = client,
                              .lock = lock,
                              .owner = {},
                              .from = WorldTime(from),
                              .to = WorldTime(to),
                              .end = BeliefEnd::released});
  }

  /// Returns the request that takes the key. The client deletes the key after its hold.
  Event takes_turn(const std::string& command, const std::string& key, const std::string& lock,
                   Duration at) {
    Event request = sends(0, command, key, at);
    holds(0, lock, at + 10ms, at + 500ms);
    sends(0, "DEL", key, at + 501ms);
    return request;
  }

  void does_usual_jobs(int count) {
    for (int job = 1; job <= count; ++job)
      takes_turn("SET", "job:" + std::to_string(job), "job-" + std::to_string(job), job * 1s);
  }

  Event& acquires(std::size_t client, const std::string& key, Duration at, bool succeeds) {
    Event& request = sends(client, "SETNX", key, at);
    request.locks = {{.lock = key, .succeeded = succeeds}};
    return request;
  }

  std::string lock_of(const Event& request) const {
    const LockUses uses = joined(attempts_to_keep(learn_lock_uses(record, log)), {});
    const std::string* const lock = lock_attempted_by(request, uses);
    return lock == nullptr ? "none" : *lock;
  }

  bool is_blocked(Duration at) const { return Waits(log, {}).is_blocked("app-2", WorldTime(at)); }

  Record record;
  EventLog log;
};

TEST_F(UsedLock, ARequestThatEqualsOneBeforeAHoldIsAnAttemptWhateverItsCommand) {
  sends(0, "GET", "turn", 1s);
  sends(0, "INCR", "turn", 2s);
  holds(0, "my job", 3s, 4s);
  EXPECT_EQ(lock_of(sends(1, "GET", "turn", 3500ms)), "my job");
  EXPECT_EQ(lock_of(sends(1, "INCR", "turn", 3600ms)), "my job");
}

TEST_F(UsedLock, TheWorkTheReleaseAndDataThatIsOnlyReadAreNoAttempts) {
  const Event& read = sends(0, "GET", "config", 500ms);
  sends(0, "SETNX", "key", 1s);
  holds(0, "job", 2s, 4s);
  const Event& work = sends(0, "SET", "sum", 3s);
  const Event& release = sends(0, "DEL", "key", 4s);
  sends(0, "SETNX", "key", 5s);
  holds(0, "job", 6s, 7s);
  for (const Event* request : {&read, &work, &release}) EXPECT_EQ(lock_of(*request), "none");
  EXPECT_THAT(learn_lock_uses(record, log).at("job").data, testing::ElementsAre("key"));
}

TEST_F(UsedLock, ARefusalBeforeTheHoldOfAnotherLockBelongsToItsOwnLock) {
  sends(0, "SETNX", "a", 1s);
  holds(0, "first", 1100ms, 5s);
  const Event& refused = sends(1, "SETNX", "a", 2s);
  const Event& granted = sends(1, "SETNX", "b", 3s);
  holds(1, "second", 3100ms, 5s);
  EXPECT_EQ(lock_of(refused), "first");
  EXPECT_EQ(lock_of(granted), "second");
}

TEST_F(UsedLock, AnAttemptAtAnUnseenSiblingIsNotOneAtTheKnownLock) {
  sends(0, "SETNX", "order:1", 1s);
  holds(0, "order-1", 2s, 3s);
  EXPECT_EQ(lock_of(sends(1, "SETNX", "order:1", 4s)), "order-1");
  EXPECT_EQ(lock_of(sends(1, "SETNX", "order:2", 5s)), "none");
}

TEST_F(UsedLock, ThePollOfAQueueAndHousekeepingAreNoAttemptsAtAJob) {
  sends(0, "LPOP", "queue", 1s);
  const Event housekeeping = sends(0, "EXPIRE", "leader", 1500ms);
  holds(0, "job-1", 2s, 3s);
  const Event poll = sends(0, "LPOP", "queue", 4s);
  holds(0, "job-2", 5s, 6s);
  EXPECT_EQ(lock_of(housekeeping), "none");
  EXPECT_EQ(lock_of(poll), "none");
}

TEST_F(UsedLock, AClientThatTriesEachJobInTurnAttemptsEach) {
  const Event first = sends(0, "SETNX", "job:1", 1s);
  holds(0, "job-1", 2s, 9s);
  sends(1, "SETNX", "job:1", 3s);
  const Event second = sends(1, "SETNX", "job:2", 4s);
  holds(1, "job-2", 5s, 9s);
  EXPECT_EQ(lock_of(first), "job-1");
  EXPECT_EQ(lock_of(second), "job-2");
}

TEST_F(UsedLock, ARareWayToTakeAJobIsAnAttemptIfTheClientUndoesItAfterTheHold) {
  does_usual_jobs(3);
  const Event rare = takes_turn("SETNX", "old-importer", "job-4", 4s);
  EXPECT_EQ(lock_of(rare), "job-4");
}

TEST_F(UsedLock, ARareAcquisitionThatNamesItsJobIsAnAttemptAlthoughItsHolderCrashed) {
  does_usual_jobs(100);
  const Event leader = acquires(0, "leader", 101s, true);
  const Event rare = acquires(0, "legacy:777", 102s, true);
  holds(0, "job-777", 103s, 104s);
  record.beliefs.back().end = BeliefEnd::crashed;
  EXPECT_EQ(lock_of(rare), "job-777");
  EXPECT_EQ(lock_of(leader), "none");
}

TEST_F(UsedLock, ARefusalOfARareJobBeforeTheHoldOfAnotherIsAnAttemptAtTheRareOne) {
  does_usual_jobs(4);
  acquires(0, "job:5", 5s, true);
  holds(0, "job-5", 5100ms, 9s);
  const Event refused = acquires(1, "job:5", 6s, false);
  sends(1, "SET", "job:6", 7s);
  holds(1, "job-6", 7100ms, 9s);
  EXPECT_EQ(lock_of(refused), "job-5");
}

TEST_F(UsedLock, TheReleaseOfOneLockIsNoAttemptAtTheNext) {
  takes_turn("SET", "mail", "mail", 1s);
  const Event release = log.events.back();
  const Event acquisition = takes_turn("SET", "report", "report", 2s);
  EXPECT_EQ(lock_of(release), "none");
  EXPECT_EQ(lock_of(acquisition), "report");
}

TEST_F(UsedLock, AKeyThatOnlyFewHoldsTakeBelongsToTheLock) {
  for (const Duration at : {1s, 2s, 3s}) takes_turn("SET", "usual", "job", at);
  const Event rare = takes_turn("SETNX", "fallback", "job", 4s);
  EXPECT_THAT(learn_lock_uses(record, log).at("job").data,
              testing::ElementsAre("fallback", "usual"));
  EXPECT_EQ(lock_of(rare), "job");
}

/// app-1 takes a key and crashes. app-2 is then refused.
class AbandonedKey : public UsedLock {
 protected:
  AbandonedKey() {
    acquires(0, "job:9", 1s, true);
    record.faults = {{0, "crash", {"app-1"}, "", WorldTime(5s), WorldTime(6s)}};
    acquires(1, "job:9", 50s, false);
  }
  bool is_found(Duration at = 60s) const {
    return !abandoned_keys(record, log, WorldTime(at)).empty();
  }
};

TEST_F(AbandonedKey, CountsOnlyWhileAClientWantsIt) {
  EXPECT_TRUE(is_found());
  EXPECT_FALSE(is_found(100s));
}

TEST_F(AbandonedKey, HasNoExpiry) {
  log.events.front().locks.front().lease = 1h;
  EXPECT_FALSE(is_found());
}

TEST_F(AbandonedKey, EndsWithAnyChange) {
  sends(1, "GETSET", "job:9", 51s).accesses.front().has_effect = true;
  EXPECT_FALSE(is_found());
}

TEST_F(AbandonedKey, IsNotTheMarkerOfAFinishedJob) {
  holds(0, "job-9", 1100ms, 2s);
  EXPECT_FALSE(is_found());
  record.beliefs.back().to = WorldTime(5s);
  EXPECT_TRUE(is_found());
}

TEST_F(UsedLock, AClientWaitsToBeWokenOnlyWhileItsRequestOrSubscriptionLasts) {
  sends(1, "SETNX", "key", 1s);
  sends(1, "BLPOP", "key", 3s).answered = WorldTime(5s);
  sends(1, "SUBSCRIBE", "key", 7s).action = Event::Action::subscribe;
  log.connections[1].closed = WorldTime(9s);
  for (const Duration at : {4s, 8s}) EXPECT_TRUE(is_blocked(at));
  for (const Duration at : {2s, 6s, 10s}) EXPECT_FALSE(is_blocked(at));
}

TEST_F(UsedLock, OnlyAWriteThatDependsOnItsKeyCanExcludeOthers) {
  sends(0, "SET", "plain", 1s);
  sends(0, "SETNX", "created", 2s).accesses[0].is_conditional = true;
  sends(1, "GET", "checked", 3s).database = "2";
  sends(1, "SET", "checked", 4s).database = "2";
  const Waits waits(log, {});
  EXPECT_THAT(waits.conditional_keys(), testing::ElementsAre("[db2]checked", "created"));
  EXPECT_THAT(waits.last_tests("app-1"),
              testing::ElementsAre(testing::Pair("created", WorldTime(2s))));
}

TEST_F(UsedLock, AWatchCountsUntilTheClientSendsAnotherRequest) {
  sends(1, "GET", "key", 1s).facts = {{SessionFact::Kind::watched, "key"}};
  sends(1, "DEL", "own", 3s);
  EXPECT_TRUE(is_blocked(2s));
  EXPECT_FALSE(is_blocked(4s));
}

TEST(LockUses, AnAttemptThatWasSavedAsAHashStillNamesItsLock) {
  const LockUses uses = joined(
      {{"job",
        {{.hash = 0x36e548a0}, {.hash = 0xc345f0e4}, {.hash = 0xda77d190}, {.hash = 0xffc7a15b}}}},
      {});
  EXPECT_NE(lock_attempted_by({.shape = "SETNX job"}, uses), nullptr);
  EXPECT_EQ(lock_attempted_by({.shape = "DEL job"}, uses), nullptr);
}

TEST(LockUses, AShapeThatWasKeptStaysWithItsLockWhenARunShowsAnotherOne) {
  const LockUses uses =
      joined({{"job", {{"SET ?"}}}}, {{"spare", {.attempts = {{"SET ?"}, {"SET ?", {"spare"}}}}}});
  const auto lock_for = [&](const std::string& key) {
    return *lock_attempted_by({.shape = "SET ?", .locks = {{.lock = key}}}, uses);
  };
  EXPECT_EQ(lock_for("job"), "job");
  EXPECT_EQ(lock_for("spare"), "spare");
}

}  // namespace
}  // namespace lockstep
