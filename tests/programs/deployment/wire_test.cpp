// Decoding the wire protocols, and what their statements mean.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/random.hpp"
#include "programs/deployment/lock_call.hpp"

namespace lockstep::deployment {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;
using Action = LockCall::Action;

std::string pg_message(char type, const std::string& body) {
  return type + "\0\0\0"s + static_cast<char>(body.size() + 4) + body;
}

std::string mysql(char sequence, const std::string& body) {
  return static_cast<char>(body.size()) + "\0\0"s + sequence + body;
}

/// Feeds one byte at a time, and returns the requests and then the replies.
std::vector<std::string> decoded(Decoder& decoder, const std::string& sent,
                                 const std::string& received) {
  std::vector<std::string> texts;
  for (const char byte : sent) {
    for (const WireRequest& request : decoder.read_requests({&byte, 1}))
      texts.push_back(request.back());
  }
  for (const char byte : received) {
    for (const WireReply& reply : decoder.read_replies({&byte, 1})) texts.push_back(reply.text);
  }
  return texts;
}

TEST(Wire, RedisRepliesSkipPushMessages) {
  EXPECT_THAT(decoded(*make_redis_decoder(), "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
                      ">1\r\n+hi\r\n*2\r\n:1\r\n_\r\n"),
              ElementsAre("k", "[1, (nil)]"));
}

TEST(Wire, PostgresParametersArePutIntoTheirStatement) {
  const std::string sent = "\0\0\0\x08\0\3\0\0"s + pg_message('P', "\0SELECT $1\0\0\0"s) +
                           pg_message('B', "\0\0\0\0\0\1\0\0\0\3a'b\0\0"s) +
                           pg_message('E', "\0\0\0\0\0"s) + pg_message('S', "") +
                           pg_message('Q', "SELECT ';'; COMMIT\0"s);
  const std::string received = pg_message('D', "\0\1\0\0\0\3a'b"s) + pg_message('C', "SELECT 1\0"s) +
                               pg_message('Z', "I") + pg_message('E', "SERROR\0Mno\0\0"s) +
                               pg_message('Z', "I");
  EXPECT_THAT(
      decoded(*make_postgres_decoder(), sent, received),
      ElementsAre("SELECT 'a''b'", "SELECT ';'", "COMMIT", "a'b", "no", "skipped after an error"));
}

TEST(Wire, MysqlGivesTheFirstRow) {
  const std::string eof = "\xfe\0\0\0\0"s;
  EXPECT_THAT(
      decoded(*make_mysql_decoder(), mysql(1, "\0\0\0\0"s) + mysql(0, "\3SELECT GET_LOCK('a', 1)"),
              mysql(1, "\1") + mysql(2, "\3def" + std::string(20, 'x')) + mysql(3, eof) +
                  mysql(4, "\0011") + mysql(5, eof)),
      ElementsAre("SELECT GET_LOCK('a', 1)", "1"));
}

TEST(Wire, RandomBytesNeverThrow) {
  const std::string alphabet = "\0\0\0\0\1\3\4\5\x08\x16\x17\xfe\xff*$%\r\n1QPBEDZ'("s;
  Random random(1, "bytes");
  for (int round = 0; round < 3000; ++round) {
    std::string bytes(random.below(80), '\0');
    for (char& byte : bytes) byte = random.pick(alphabet);
    for (const auto make : {make_redis_decoder, make_postgres_decoder, make_mysql_decoder}) {
      EXPECT_NO_THROW(decoded(*make(), bytes, bytes));
    }
    EXPECT_NO_THROW(describe_postgres(bytes); describe_mysql(bytes);
                    meaning_of_sql(SqlText("SELECT " + bytes), true));
  }
}

TEST(SqlMeaning, LocksAreFoundOutsideQuotes) {
  const auto lock = [](const char* sql) { return meaning_of_sql(SqlText(sql), true).call.lock; };
  EXPECT_EQ(lock("select pg_advisory_lock(hashtext('a)'))"), "advisory lock hashtext('a)')");
  EXPECT_EQ(lock("SELECT GET_LOCK('job', 10)"), "job");
  EXPECT_EQ(lock("SELECT n FROM public.\"t\"\n WHERE id = 1 LIMIT 1 FOR UPDATE"), "t WHERE id = 1");
  EXPECT_EQ(lock("SELECT n FROM t FOR UPDATE SKIP LOCKED"), "");
  EXPECT_EQ(lock("SELECT 'pg_advisory_lock(1)' -- FOR UPDATE"), "");
  EXPECT_EQ(lock("SELECT pg_advisory_lock_shared(1)"), "");
}

TEST(SqlMeaning, AComparisonIsSplitIntoItsSides) {
  EXPECT_EQ(sides_of_comparison("SELECT a >= (SELECT b FROM u WHERE c = 1) FROM t;")
                .value_or(ComparisonQuery())
                .query,
            "SELECT a, (SELECT b FROM u WHERE c = 1) FROM t");
  EXPECT_FALSE(sides_of_comparison("SELECT a = 1 AND b = 2 FROM t"));
}

TEST(RedisMeaning, ScriptsAreKnownByTheCommandsThatTheyCall) {
  RedisScripts scripts;
  const auto call = [&](const std::string& script) {
    return meaning_of_command({"EVAL", script, "1", "k", "token", "3000"}, scripts, {}).call;
  };
  const LockCall acquire = call("return redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])");
  EXPECT_EQ(std::tie(acquire.action, acquire.owner, acquire.lease),
            std::tuple(Action::acquire, "token", 3s));
  EXPECT_EQ(call("redis.call('get', k) redis.call('pexpire', k, 1)").action, Action::extend);
  EXPECT_EQ(call("redis.call('get', k) redis.pcall(\"del\", k)").action, Action::release);
  EXPECT_EQ(call("redis.call('exists', k) redis.call('set', k) redis.call('lpush', q)").action,
            Action::none);
}

}  // namespace
}  // namespace lockstep::deployment
