// Tests server logs and exported logs in the formats that their products write.
#include "formats/logs/log_kinds.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

LockLog read_by_kind(std::string_view text) {
  const LogKind* const kind = detect_log_kind(text);
  return kind == nullptr ? LockLog() : kind->read(text);
}

/// Lists the acquisitions and releases in a log, as in "a acquires orders".
std::vector<std::string> holds(std::string_view text) {
  std::vector<std::string> lines;
  for (const LockEvent& event : read_by_kind(text).events) {
    if (event.act != LockAct::acquired && event.act != LockAct::released) continue;
    lines.push_back(event.host + event.who +
                    (event.act == LockAct::acquired ? " acquires " : " releases ") + event.key);
  }
  return lines;
}

TEST(LogKinds, RedisKeyExpiryIsSimulated) {
  const std::string log =
      "1764843302.118000 [0 10.0.0.1:5000] \"SET\" \"orders\" \"api-1\" \"NX\" \"PX\" \"1000\"\n"
      "1764843302.300000 [0 10.0.0.2:5000] \"SET\" \"orders\" \"api-2\" \"NX\" \"PX\" \"1000\"\n"
      "1764843303.500000 [0 10.0.0.2:5000] \"SET\" \"orders\" \"api-2\" \"NX\" \"PX\" \"9000\"\n";
  EXPECT_THAT(holds(log), ElementsAre("api-1 acquires orders", "api-2 acquires orders",
                                      "api-1 releases orders"));
  const LockLog read = read_by_kind(log);
  EXPECT_EQ(nanos(read.events.back().time), 1'764'843'303'118'000'000) << "when its lease expired";
}

TEST(LogKinds, RedisDeleteScriptReleasesTheLock) {
  EXPECT_THAT(
      holds("1764843302.118000 [0 10.0.0.1:5000] \"set\" \"orders\" \"9f3a\" \"EX\" \"30\" \"NX\"\n"
            "1764843302.500000 [0 10.0.0.1:5001] \"EVAL\" \"if redis.call('get',KEYS[1]) == "
            "ARGV[1] then return redis.call('del',KEYS[1]) end\" \"1\" \"orders\" \"9f3a\"\n"
            "1764843302.500100 [0 lua] \"get\" \"orders\"\n"
            "1764843302.500200 [0 lua] \"del\" \"orders\"\n"),
      ElementsAre("10.0.0.1:5000 acquires orders", "10.0.0.1:5000 releases orders"));
}

/// A MONITOR line at this millisecond of a fixed second.
std::string sent(int millis, const std::string& client, const std::vector<std::string>& words) {
  std::string line = "1764843302." + std::to_string(millis) + "000 [0 " + client + "]";
  for (const std::string& word : words) line += " \"" + word + "\"";
  return line + "\n";
}

TEST(LogKinds, RedisDeleteByARefusedClientIsNotARelease) {
  const std::string log = sent(100, "10.0.0.1:1", {"SET", "job", "a1", "NX"}) +
                          sent(200, "10.0.0.1:2", {"SET", "job", "b2", "NX"}) +
                          sent(300, "10.0.0.1:2", {"DEL", "job"}) +
                          sent(400, "10.0.0.1:2", {"SET", "job", "b3", "NX"}) +
                          sent(500, "10.0.0.1:1", {"DEL", "job"});
  EXPECT_THAT(holds(log), ElementsAre("10.0.0.1:1 acquires job", "10.0.0.1:2 acquires job",
                                      "10.0.0.1:1 releases job", "10.0.0.1:2 releases job"));
  EXPECT_THAT(read_by_kind(log).unsettled, testing::SizeIs(1))
      << "both connections may be of one pool";
}

TEST(LogKinds, RedisRetriesShowThatTheKeyPredatesTheLog) {
  const std::string asks = sent(100, "10.0.0.2:1", {"SET", "job", "b2", "NX", "PX", "9000"});
  EXPECT_THAT(holds(asks + asks + asks), ElementsAre("10.0.0.2:1 acquires job"));
}

TEST(LogKinds, RedisReleaseWithAnUnknownTokenIsAmbiguous) {
  const std::string log = sent(100, "10.0.0.2:1", {"SET", "job", "b2", "NX"}) +
                          sent(300, "10.0.0.1:1", {"EVALSHA", "c3f8", "1", "job", "a1"}) +
                          sent(300, "lua", {"get", "job"});
  const LockLog read = read_by_kind(log);
  ASSERT_THAT(read.ambiguities, testing::SizeIs(1));
  expect_golden("formats/logs/redis_unknown_token", read.ambiguities[0] + "\n");
}

TEST(LogKinds, RedisDeleteWithARefusedTokenIsAmbiguous) {
  const std::string log = sent(100, "10.0.0.1:1", {"SET", "job", "a1", "NX"}) +
                          sent(200, "10.0.0.2:1", {"SET", "job", "b2", "NX"}) +
                          sent(300, "10.0.0.2:1", {"EVALSHA", "c3f8", "1", "job", "b2"}) +
                          sent(300, "lua", {"get", "job"});
  EXPECT_THAT(read_by_kind(log).ambiguities, testing::IsEmpty());
  EXPECT_THAT(read_by_kind(log + sent(300, "lua", {"del", "job"})).ambiguities, testing::SizeIs(1));
}

TEST(LogKinds, PostgresGrantsALockToOneSessionAtATime) {
  EXPECT_THAT(
      holds(
          "2026-11-08 13:56:48.100 UTC [201] LOG:  statement: SELECT pg_advisory_lock(42)\n"
          "2026-11-08 13:56:49.100 UTC [202] LOG:  execute <unnamed>: SELECT pg_advisory_lock($1)\n"
          "2026-11-08 13:56:49.100 UTC [202] DETAIL:  parameters: $1 = '42'\n"
          "2026-11-08 13:56:49.200 UTC [203] LOG:  statement: SELECT pg_try_advisory_lock(42)\n"
          "2026-11-08 13:58:00.000 UTC [201] LOG:  disconnection: session time: 0:01:12.000\n"),
      ElementsAre("session 201 acquires 42", "session 201 releases 42", "session 202 acquires 42"));
}

/// A PostgreSQL log entry at this second of a fixed minute.
std::string logged(const std::string& second, int session, const std::string& what) {
  return "2026-11-08 13:56:" + second + " UTC [" + std::to_string(session) + "] " + what + "\n";
}

TEST(LogKinds, PostgresLocksAreReentrant) {
  const std::string lock = "LOG:  statement: SELECT pg_advisory_lock(7)";
  const std::string unlock = "LOG:  statement: SELECT pg_advisory_unlock(7)";
  EXPECT_THAT(
      holds(logged("01.100", 1, lock) + logged("02.100", 2, lock) + logged("03.100", 1, lock) +
            logged("04.100", 1, unlock) + logged("05.100", 1, unlock)),
      ElementsAre("session 1 acquires 7", "session 1 acquires 7", "session 1 releases 7",
                  "session 1 releases 7", "session 2 acquires 7"));
}

TEST(LogKinds, PostgresPreparedStatementAcquiresOnlyOnExecute) {
  const std::string sql = " <unnamed>: SELECT\n\tpg_advisory_lock($1)";
  const std::string seven = "DETAIL:  parameters: $1 = '7'";
  EXPECT_THAT(
      holds(logged("01.100", 1, "LOG:  duration: 0.6 ms  parse" + sql) +
            logged("01.101", 1, "LOG:  duration: 0.1 ms  bind" + sql) + logged("01.101", 1, seven) +
            logged("01.102", 1, "LOG:  duration: 0.1 ms  execute" + sql) +
            logged("01.102", 1, seven)),
      ElementsAre("session 1 acquires 7"));
}

TEST(LogKinds, PostgresTransactionLockEndsWithItsTransactionOrStatement) {
  const std::string lock = "LOG:  statement: select pg_advisory_xact_lock(7)";
  EXPECT_THAT(holds(logged("01.100", 1, lock) + logged("02.100", 2, "LOG:  statement: begin") +
                    logged("02.200", 2, lock) + logged("03.100", 3, "LOG:  statement: BEGIN") +
                    logged("03.200", 3, lock) + logged("04.100", 2, "LOG:  statement: commit;")),
              ElementsAre("session 1 acquires 7", "session 1 releases 7", "session 2 acquires 7",
                          "session 2 releases 7", "session 3 acquires 7"));
}

TEST(LogKinds, PostgresOverlappingConfirmedHoldsAreAmbiguous) {
  const auto ambiguities_for = [](const std::string& second_finishes) {
    const auto took = [](const std::string& millis, const std::string& call) {
      return "LOG:  duration: " + millis + " ms  statement: SELECT pg_advisory_" + call + "(7)";
    };
    return read_by_kind(logged("01.100", 1, took("0.100", "lock")) +
                        logged("05.100", 1, took("0.100", "unlock")) +
                        logged(second_finishes, 2, took("900.000", "lock")) +
                        logged("09.100", 2, took("0.100", "unlock")))
        .ambiguities;
  };
  EXPECT_THAT(ambiguities_for("05.100"), testing::IsEmpty());
  const std::vector<std::string> overlap = ambiguities_for("03.100");
  ASSERT_THAT(overlap, testing::SizeIs(1));
  expect_golden("formats/logs/postgres_contradiction", overlap[0] + "\n");
}

TEST(LogKinds, PostgresSessionThatTimesOutNeverHoldsTheLock) {
  const std::string lock = "LOG:  statement: SELECT pg_advisory_lock(7)";
  const std::string log = logged("01.100", 1, lock) +
                          logged("01.200", 1, "LOG:  statement: SELECT 1") +
                          logged("02.100", 2, lock) +
                          logged("03.100", 2, "ERROR:  canceling statement due to lock timeout") +
                          logged("04.100", 2, "LOG:  statement: SELECT 1") +
                          logged("05.100", 1, "LOG:  statement: DISCARD ALL");
  EXPECT_THAT(holds(log), ElementsAre("session 1 acquires 7", "session 1 releases 7"));
  EXPECT_THAT(read_by_kind(log).ambiguities, testing::IsEmpty());
}

TEST(LogKinds, ZooKeeperSecondNodeOfASessionWaitsForItsTurn) {
  const auto done = [](char session, const std::string& verb, char node) {
    return std::string("5/12/24 10:00:01 AM UTC session 0x") + session + " cxid 0x1 zxid 0x1 " +
           verb + " '/locks/x/n-000000000" + node + (verb == "create" ? ",#,v{},T,1\n" : "\n");
  };
  EXPECT_THAT(holds(done('a', "create", '1') + done('b', "create", '2') + done('a', "create", '3') +
                    done('a', "delete", '1') + done('b', "delete", '2')),
              ElementsAre("0xa acquires /locks/x", "0xa releases /locks/x", "0xb acquires /locks/x",
                          "0xb releases /locks/x", "0xa acquires /locks/x"));
}

TEST(LogKinds, PgLocksTablesAreSnapshots) {
  const auto table = [](const std::string& at, const std::string& holder,
                        const std::string& waits) {
    return "Sun " + at +
           " 2026 (every 1s)\n\n"
           " locktype | classid | objid | pid | mode | granted\n"
           "----------+---------+-------+-----+------+---------\n"
           " advisory | 0 | 42 | " +
           holder +
           " | ExclusiveLock | t\n"
           " advisory | 0 | 42 | " +
           waits + " | ExclusiveLock | f\n(2 rows)\n\n";
  };
  EXPECT_THAT(
      holds(table("Nov  8 13:56:48", "201", "202") + table("Nov  8 13:56:49", "202", "203")),
      ElementsAre("session 201 acquires 42", "session 201 releases 42", "session 202 acquires 42"));
}

TEST(LogKinds, ZooKeeperLowestNodeHoldsTheLock) {
  const std::string head = "5/12/24 10:00:01 AM UTC session 0x";
  EXPECT_THAT(
      holds(head + "a cxid 0x1 zxid 0x1 create '/locks/x/n-0000000001,#,v{},T,1\n" + head +
            "b cxid 0x1 zxid 0x2 create '/locks/x/n-0000000002,#,v{},T,2\n" + head +
            "a cxid 0x0 zxid 0x3 closeSession null\n"),
      ElementsAre("0xa acquires /locks/x", "0xa releases /locks/x", "0xb acquires /locks/x"));
}

TEST(LogKinds, EtcdOldestKeyHoldsTheLock) {
  EXPECT_THAT(holds("PUT\nlocks/x/694d77aa9e38260f\n\nPUT\nlocks/x/694d77aa9e382612\n\n"
                    "DELETE\nlocks/x/694d77aa9e38260f\n\n"),
              ElementsAre("lease 694d77aa9e38260f acquires locks/x",
                          "lease 694d77aa9e38260f releases locks/x",
                          "lease 694d77aa9e382612 acquires locks/x"));
  EXPECT_THAT(holds(R"({"Header":{},"Events":[{"kv":{"key":"bG9jaw==","value":"YQ=="}}]})"
                    "\n"
                    R"({"Header":{},"Events":[{"type":1,"kv":{"key":"bG9jaw=="}}]})"
                    "\n"),
              ElementsAre("a acquires lock", "a releases lock"));
}

TEST(LogKinds, SpanCoversACallOrAHold) {
  const auto span = [](const std::string& name, const std::string& from, const std::string& to) {
    return R"({"resourceSpans":[{"resource":{"attributes":[{"key":"host.name","value":)"
           R"({"stringValue":"api-1"}}]},"scopeSpans":[{"spans":[{"name":")" +
           name + R"(","startTimeUnixNano":"17648433020000000)" + from +
           R"(","endTimeUnixNano":"17648433020000000)" + to +
           R"(","attributes":[{"key":"lock.name","value":{"stringValue":"orders"}}]}]}]}]})"
           "\n";
  };
  EXPECT_THAT(holds(span("acquire lock", "10", "20") + span("release lock", "50", "60")),
              ElementsAre("api-1 acquires orders", "api-1 releases orders"));
  EXPECT_THAT(holds(span("hold lock", "10", "20")),
              ElementsAre("api-1 acquires orders", "api-1 releases orders"));
}

}  // namespace
}  // namespace lockstep
