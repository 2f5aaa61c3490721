// Following locks through events.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/usage/lock_data.hpp"
#include "tests/programs/events/test_network.hpp"

namespace lockstep::events {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
namespace pg = wire::pg;

class Grants : public testing::Test, public TestNetwork {
 protected:
  Connection& postgres(const std::string& client, const std::string& server = "db") {
    Connection& connection = connect(client, server);
    exchange(connection, pg::startup(), pg::ready());
    return connection;
  }
  void sql(Connection& connection, const std::string& query, const std::string& result,
           char status = 'I') {
    exchange(connection, pg::query(query), result + pg::ready(status));
  }
  static bool overlap(const locks::InferredLocks& locks) {
    return locks.grants.at(0).lock == locks.grants.at(1).lock &&
           locks.grants[0].to > locks.grants[1].from;
  }

  Connection& one = connect("app-1", "cache");
  Connection& two = connect("app-2", "cache");
};

TEST_F(Grants, AScriptIsKnownByWhatItDoesAndNotByItsText) {
  // The names of the commands are computed, and nil means success.
  const std::string take = R"(local call = redis.call
      if call('exi' .. 'sts', KEYS[1]) == 1 then return call('pttl', KEYS[1]) end
      call('hincrby', KEYS[1], ARGV[2], 1) call('pex' .. 'pire', KEYS[1], ARGV[1]))";
  const std::string give =
      "-- 'set' 'nx'\nif redis.call('hexists', KEYS[1], ARGV[1]) == 1 then "
      "return redis.call(ARGV[2], KEYS[1]) end";
  call(one, {"EVAL", take, "1", "k", "3000", "a"});
  call(two, {"EVAL", take, "1", "k", "3000", "b"});
  wait(4s);
  call(two, {"EVAL", take, "1", "k", "3000", "b"});
  call(one, {"EVAL", give, "1", "k", "a", "del"});
  call(two, {"EVAL", give, "1", "k", "b", "del"});
  const locks::InferredLocks locks = finish();
  ASSERT_THAT(locks.grants, SizeIs(2));
  const InferredHold& first = locks.grants[0].hold;
  EXPECT_EQ(std::tie(first.lease, first.loss, first.release),
            std::tuple(3s, GrantLoss::expired, 3u));
  EXPECT_TRUE(overlap(locks));
  EXPECT_EQ(log().events[1].locks.at(0).kind, LockOperation::Kind::acquire);
}

TEST_F(Grants, AScriptWhoseReplyTheCopyCannotReproduceIsNotObserved) {
  exchange(one, wire::resp({"EVAL", "return redis.call('setnx', KEYS[1], 1)", "1", "k"}), ":0\r\n");
  EXPECT_THAT(finish().grants, IsEmpty());
  EXPECT_FALSE(log().events[0].is_observed);
}

TEST_F(Grants, AScriptThatAnswersWithAListIsObservedAfterTheServerHasLostItsKey) {
  const std::string take =
      "if redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', 9000) then return {-1, 1} end "
      "return {redis.call('pttl', KEYS[1]), -1}";
  for (Connection* client : {&one, &two})
    exchange(*client, wire::resp({"EVAL", take, "1", "k", "owner"}), "*2\r\n:-1\r\n:1\r\n");
  EXPECT_THAT(finish().grants, SizeIs(2));
}

TEST_F(Grants, ARestartHasLostAKeyOnlyIfNoRivalWasRefusedAfterIt) {
  Record record;
  for (const char* key : {"kept", "lost"}) call(one, {"SET", key, "a", "NX", "PX", "3000"});
  record.nodes.push_back({"cache", "process dead", log().events.back().answered + 1ms});
  wait(1s);
  call(two, {"SET", "kept", "b", "NX", "PX", "3000"});
  wait(3s);
  for (const char* key : {"kept", "lost"}) call(one, {"DEL", key});
  const locks::InferredLocks locks = finish(record);
  ASSERT_THAT(locks.grants, SizeIs(2));
  EXPECT_EQ(locks.grants[0].hold.loss, GrantLoss::expired);
  EXPECT_EQ(locks.grants[1].hold.loss, GrantLoss::server_restarted);
}

TEST_F(Grants, AHolderThatFindsAnotherOwnerHasWorkedUntilThen) {
  call(one, {"set", "k", "a", "nx", "px", "1000"});
  wait(2s);
  call(two, {"set", "k", "b", "nx", "px", "1000"});
  call(one, {"get", "k"});
  call(two, {"get", "k"});
  call(two, {"unlink", "other", "k"});
  EXPECT_TRUE(overlap(finish()));
}

TEST_F(Grants, AKeyThatIsNeverReleasedIsHeldOnlyUntilItExpires) {
  call(one, {"SET", "k", "a", "NX", "PX", "1000"});
  wait(2s);
  call(two, {"SET", "k", "b", "NX", "PX", "1000"});
  call(one, {"GET", "k"});
  EXPECT_FALSE(overlap(finish()));
}

TEST_F(Grants, TheNativeCommandsThatCompareAndDeleteAreReleases) {
  exchange(one, wire::resp({"SET", "k", "a", "NX", "PX", "1000"}), "+OK\r\n");
  wait(2s);
  exchange(two, wire::resp({"SET", "k", "b", "NX", "PX", "1000"}), "+OK\r\n");
  exchange(one, wire::resp({"DELEX", "k", "IFEQ", "a"}), ":0\r\n");
  exchange(two, wire::resp({"DELIFEQ", "k", "b"}), ":1\r\n");
  const locks::InferredLocks locks = finish();
  EXPECT_TRUE(overlap(locks));
  EXPECT_EQ(locks.grants.at(1).end, BeliefEnd::released);
}

TEST_F(Grants, AKeyThatOthersInvalidateIsOnlyAGuess) {
  for (const char* key : {"page", "lock"}) call(one, {"SET", key, "a", "NX", "PX", "1000"});
  call(two, {"DEL", "page"});
  call(one, {"DEL", "lock"});
  const locks::InferredLocks locks = finish();
  EXPECT_EQ(locks.grants.at(0).origin, HoldOrigin::guessed_key);
  EXPECT_EQ(locks.grants.at(1).origin, HoldOrigin::lock_key);
}

TEST_F(Grants, EachDatabaseHasItsOwnLocks) {
  call(two, {"SELECT", "1"});
  for (Connection* client : {&one, &two}) call(*client, {"SETNX", "k", "1"});
  const locks::InferredLocks locks = finish();
  EXPECT_EQ(locks.grants.at(0).lock, "k");
  EXPECT_EQ(locks.grants.at(1).lock, "k in database 1");
}

class SecondGrant : public Grants {
 protected:
  locks::InferredLocks granted_twice() {
    for (Connection* client : {&one, &two}) {
      exchange(*client, wire::resp({"SET", "k", "1", "NX", "EX", "60"}), "+OK\r\n");
    }
    for (Connection* client : {&one, &two}) call(*client, {"DEL", "k"});
    return finish();
  }
};

TEST_F(SecondGrant, OfALiveKeyIsAViolationIfAllCommandsWereSeen) {
  const locks::InferredLocks locks = granted_twice();
  EXPECT_TRUE(overlap(locks));
  EXPECT_EQ(locks.undecided, "");
}

TEST_F(SecondGrant, OfALiveKeyIsUndecidedIfAConnectionWasEncrypted) {
  request(connect("app-3", "cache"), "\x16\3\1");
  EXPECT_NE(granted_twice().undecided, "");
}

TEST_F(SecondGrant, OfARowLockIsAMisreadingThatIsReported) {
  for (const char* client : {"app-1", "app-2"}) {
    sql(postgres(client), "BEGIN; SELECT kind FROM jobs FOR UPDATE SKIP LOCKED",
        pg::done("BEGIN") + pg::value("mail", pg::text, "kind"), 'T');
  }
  const locks::InferredLocks locks = finish();
  EXPECT_THAT(locks.grants, IsEmpty());
  EXPECT_THAT(locks.left_out, SizeIs(1));
}

TEST_F(SecondGrant, OfASessionLockThroughAPoolIsAViolation) {
  Connection& first = postgres("app-1", "pool");
  Connection& second = postgres("app-2", "pool");
  Connection& shared = postgres("pool", "db");
  for (Connection* client : {&first, &shared, &second, &shared}) {
    sql(*client, "SELECT pg_try_advisory_lock(1)", pg::value("t", pg::boolean));
  }
  const locks::InferredLocks locks = finish();
  ASSERT_THAT(locks.grants, SizeIs(2));
  EXPECT_TRUE(overlap(locks));
}

TEST_F(Grants, ASkipLockedClaimIsALockOnEachRowThatItReturns) {
  Connection& worker = postgres("app-1");
  sql(worker, "BEGIN; SELECT id FROM jobs LIMIT 2 FOR UPDATE SKIP LOCKED",
      pg::done("BEGIN") + pg::columns({{"id", pg::bigint}}) + pg::row({"4"}) + pg::row({"5"}) +
          pg::done("SELECT 2"),
      'T');
  sql(worker, "COMMIT", pg::done("COMMIT"));
  const locks::InferredLocks locks = finish();
  EXPECT_THAT(locks.grants, ElementsAre(testing::Field(&ObservedGrant::lock, "jobs WHERE id = 4"),
                                        testing::Field(&ObservedGrant::lock, "jobs WHERE id = 5")));
  EXPECT_EQ(locks.grants.at(1).hold.release, 2u);
}

TEST_F(Grants, ALeaseRowIsAcquiredRenewedAndReleased) {
  Connection& first = postgres("app-1");
  Connection& second = postgres("app-2");
  const auto take = [&](Connection& client, const char* name, int rows) {
    sql(client,
        fmt::format("UPDATE l SET who = '{}', beat = now() WHERE job = 'x' AND "
                    "beat < now() - interval '5 s'",
                    name),
        pg::done(fmt::format("UPDATE {}", rows)));
  };
  take(first, "a", 1);
  wait(3s);
  sql(first, "UPDATE l SET beat = now() WHERE job = 'x' AND who = 'a'", pg::done("UPDATE 1"));
  wait(3s);
  take(second, "b", 0);
  wait(3s);
  take(second, "b", 1);
  sql(first, "UPDATE l SET beat = NULL WHERE job = 'x' AND who = 'a'", pg::done("UPDATE 0"));
  const locks::InferredLocks locks = finish();
  ASSERT_THAT(locks.grants, SizeIs(2));
  const InferredHold& hold = locks.grants[0].hold;
  EXPECT_EQ(locks.grants[0].lock, "l WHERE job = 'x'");
  EXPECT_EQ(std::tie(hold.lease, hold.loss), std::tuple(5s, GrantLoss::expired));
  EXPECT_EQ(hold.lost_at, log().events[1].sent + 5s);
  EXPECT_TRUE(overlap(locks));
}

TEST_F(Grants, ALeaseRowWithoutColumnNamesIsReportedAsNotChecked) {
  sql(postgres("app-1"),
      "INSERT INTO l VALUES ('x', 'a', now() + interval '5 s') ON CONFLICT (job) DO UPDATE "
      "SET who = excluded.who, until = excluded.until WHERE l.until < now()",
      pg::done("INSERT 0 1"));
  EXPECT_THAT(finish().left_out,
              testing::ElementsAre(testing::HasSubstr("does not name the columns")));
}

TEST_F(Grants, ATokenOfferedToSeveralServersNeedsAMajority) {
  for (const auto& [client, granted] : {std::pair("app-1", 1), std::pair("app-2", 2)}) {
    for (int server = 0; server < 3; ++server) {
      exchange(connect(client, fmt::format("redis-{}", server)),
               wire::resp({"SET", "k", client, "NX"}), server < granted ? "+OK\r\n" : "$-1\r\n");
    }
  }
  const locks::InferredLocks locks = finish();
  ASSERT_THAT(locks.grants, SizeIs(1));
  EXPECT_EQ(log().events[locks.grants[0].hold.acquire].client, "app-2");
}

class Votes : public Grants {
 protected:
  void offer(const std::string& server, bool is_granted) {
    exchange(connect("app-1", server), wire::resp({"SET", "k", "token", "NX", "EX", "60"}),
             is_granted ? "+OK\r\n" : "$-1\r\n");
  }

  /// The index of the request that let app-1 into a hold, which it reports after its last request.
  std::size_t admission(const std::string& holder = "") {
    auto events = std::make_shared<EventLog>();
    std::vector<ObservedGrant> grants = finish().grants;
    *events = log();
    events->grants = std::move(grants);
    Record record;
    record.processes = {"app-1"};
    record.beliefs.resize(1);
    Belief& hold = record.beliefs.front();
    hold.lock = "k";
    hold.holder = holder;
    hold.from = events->events.back().answered;
    record.events = events;
    return LockData(record, {&hold}).admission_of(hold)->index;
  }
};

TEST_F(Votes, MembersOfAGroupThatContactNobodyAreIndependentServers) {
  for (const char* server : {"member-1", "member-2", "member-3"}) offer(server, true);
  EXPECT_THAT(finish().grants, SizeIs(1));
  EXPECT_EQ(log().connections.back().store, "member-3");
}

TEST_F(Votes, MembersThatContactEachOtherAreOneStoreEvenForEarlierConnections) {
  offer("member-1", true);
  connect("member-2", "member-1");
  offer("member-3", false);
  finish();
  for (const Event& event : log().events)
    EXPECT_EQ(log().connections.at(event.connection.value()).store, "member");
}

TEST_F(Votes, AHolderIsNotBlamedForALateRefusalThatItsMajorityDidNotNeed) {
  offer("member-1", true);
  offer("member-2", true);
  offer("member-3", false);
  EXPECT_EQ(admission(), 0U);
}

TEST_F(Votes, AHolderIsNotBlamedForTheRefusalOfAnotherThread) {
  offer("redis", true);
  offer("redis", false);
  EXPECT_EQ(admission("main"), 0U);
}

TEST_F(Votes, AHolderWithoutAMajorityWasLetInByItsLastRefusal) {
  offer("member-1", true);
  offer("member-2", false);
  offer("member-3", false);
  EXPECT_EQ(admission(), 2U);
}

class Units : public Grants {
 protected:
  /// Two requests are open at once, and each leads to one command.
  void serve_two_requests(ThreadId second_thread) {
    Connection& first = connect("load", "app-1");
    Connection& second = connect("load", "app-1");
    second.server_thread = second_thread;
    request(first, "GET /a HTTP/1.1\r\n\r\n");
    request(second, "GET /b HTTP/1.1\r\n\r\n");
    call(one, {"GET", "a"});
    reply(first, "HTTP/1.1 204 OK\r\n\r\n");
    one.client_thread = second_thread;
    call(one, {"GET", "b"});
    reply(second, "HTTP/1.1 204 OK\r\n\r\n");
    finish();
  }
  auto unit_of(std::size_t index) const {
    return std::pair(log().events[index].unit, log().events[index].attribution);
  }
};

TEST_F(Units, AThreadForEachRequestShowsWhoseEventItIs) {
  serve_two_requests({1, 2});
  EXPECT_THAT(unit_of(2), testing::Pair(0u, Attribution::thread));
  EXPECT_THAT(unit_of(3), testing::Pair(1u, Attribution::thread));
}

TEST_F(Units, AnEventLoopShowsItOnlyWhileOneRequestIsOpen) {
  serve_two_requests({1, 1});
  EXPECT_THAT(unit_of(2), testing::Pair(std::nullopt, Attribution::none));
  EXPECT_THAT(unit_of(3), testing::Pair(1u, Attribution::only_request));
}

TEST_F(Units, AJobLastsUntilItsThreadAsksForTheNext) {
  call(two, {"RPUSH", "queue", "job"});
  for (int i = 0; i < 2; ++i) {
    call(one, {"LPOP", "queue"});
    call(one, {"INCR", "done"});
  }
  finish();
  EXPECT_THAT(unit_of(2), testing::Pair(1u, Attribution::thread));
  EXPECT_THAT(unit_of(4), testing::Pair(std::nullopt, Attribution::none));
}

}  // namespace
}  // namespace lockstep::events
