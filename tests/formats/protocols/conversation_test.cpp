// Decoding the bytes of connections.
#include "formats/protocols/conversation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/protocols/postgres_values.hpp"
#include "tests/formats/protocols/messages.hpp"

namespace lockstep::protocols {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;
using wire::big_endian;
using wire::resp;
namespace pg = wire::pg;

class Conversations : public testing::Test {
 protected:
  /// Feeds one byte at a time, because TCP may split messages anywhere.
  void exchange(const std::string& request, const std::string& reply) {
    for (const char byte : request) conversation.from_client({&byte, 1});
    for (const char byte : reply) conversation.from_server({&byte, 1});
  }
  std::vector<std::string> texts() const {
    std::vector<std::string> all;
    for (const Event& one : list.events) {
      all.push_back((one.text.empty() ? one.name : one.text) + " -> " + one.result.text);
    }
    return all;
  }
  std::vector<std::string> released_by(std::size_t index) const {
    std::vector<std::string> names;
    for (const LockOperation& lock : at(index).locks) {
      if (lock.kind == LockOperation::Kind::release) names.push_back(lock.lock);
    }
    return names;
  }
  const Event& at(std::size_t index) const { return list.events.at(index); }

  static std::string packet(int sequence, const std::string& body) {
    return static_cast<char>(body.size()) + "\0\0"s + static_cast<char>(sequence) + body;
  }
  /// Both sides have MariaDB's capability to omit column definitions.
  void connect_to_mariadb() {
    exchange("", packet(0, "\n10.11\0"s + std::string(27, '\0') + "\x10\0\0\0"s));
    exchange(packet(1, std::string(28, '\0') + "\x10\0\0\0root\0\0"s),
             packet(2, "\0\0\0\2\0\0\0"s));
  }

  EventList list;
  Conversation conversation{list};
};

TEST_F(Conversations, RedisRepliesSkipPushesAndMessagesToASubscriber) {
  exchange(resp({"get", "k"}), ">1\r\n+hi\r\n*2\r\n:1\r\n_\r\n");
  const auto confirmation = [](const char* channel, int count) {
    return "*3\r\n$9\r\nsubscribe\r\n$1\r\n"s + channel + "\r\n:" + std::to_string(count) + "\r\n";
  };
  exchange(resp({"SUBSCRIBE", "a", "b"}) + resp({"PING"}),
           confirmation("a", 1) + confirmation("b", 2) + resp({"message", "a", "x"}) +
               resp({"pong", ""}));
  EXPECT_THAT(texts(), ElementsAre("GET -> [1, (nil)]", R"(SUBSCRIBE -> ["subscribe", "a", 1])",
                                   R"(PING -> ["pong", ""])"));
}

TEST_F(Conversations, ARedisTransactionHasNoEffectIfAWatchedKeyChanged) {
  const std::string transaction = resp({"MULTI"}) + resp({"SET", "k", "1"}) + resp({"EXEC"});
  exchange(resp({"SELECT", "2"}) + transaction + transaction,
           "+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n");
  EXPECT_EQ(at(2).result.status, EventResult::Status::skipped);
  EXPECT_FALSE(at(2).committed_by);
  EXPECT_EQ(at(3).action, Event::Action::rollback);
  EXPECT_EQ(std::tie(at(5).database, at(5).transaction, at(5).committed_by),
            std::tuple("2", 4u, 6u));
}

TEST_F(Conversations, ABlockingPopTakesFromTheKeyThatItsReplyNames) {
  exchange(resp({"brpop", "high", "low", "5"}), resp({"low", "job"}));
  EXPECT_THAT(at(0).accesses, ElementsAre(testing::Field(&DataAccess::has_effect, false),
                                          testing::Field(&DataAccess::has_effect, true)));
  EXPECT_TRUE(at(0).takes_job);
}

TEST_F(Conversations, APreparedStatementKeepsItsTextAndTypesBetweenMessages) {
  exchange(pg::startup() + pg::parse("S_1", "SELECT pg_try_advisory_lock($1)") +
               pg::message('D', "SS_1\0"s) + pg::message('S'),
           pg::message('1') + pg::message('t', big_endian(1, 2) + big_endian(pg::bigint, 4)) +
               pg::columns({{"c", pg::boolean}}) + pg::ready());
  exchange(pg::execute("S_1", {big_endian(~std::uint64_t{6}, 8)}, true, false) + pg::message('S'),
           pg::message('2') + pg::row({"\1"}) + pg::done("SELECT 1") + pg::ready());
  EXPECT_THAT(texts(), ElementsAre("SELECT pg_try_advisory_lock(-7) -> t"));
  EXPECT_EQ(std::tie(at(0).locks.at(0).lock, at(0).locks.at(0).succeeded),
            std::tuple("advisory lock -7", true));
}

class PostgresConversations : public Conversations {
 protected:
  PostgresConversations() {
    exchange(pg::startup(), pg::message('R', big_endian(0, 4)) + pg::ready());
  }
};

TEST_F(PostgresConversations, AnErrorUndoesItsMessageAndSkipsTheRest) {
  exchange(pg::query("UPDATE t SET s = ';'; INSERT INTO t VALUES (1); DELETE FROM t"),
           pg::done("UPDATE 2") + pg::error("23505") + pg::ready());
  EXPECT_THAT(texts(),
              ElementsAre("UPDATE t SET s = ';' -> UPDATE 2", "INSERT INTO t VALUES (1) -> failed",
                          "DELETE FROM t -> skipped after an error"));
  EXPECT_EQ(at(0).result.row_count, 2u);
  EXPECT_EQ(at(1).result.code, "23505");
  EXPECT_FALSE(at(0).committed_by);
}

TEST_F(PostgresConversations, ASavepointUndoesTheWritesAndLocksAfterIt) {
  const std::string locked = pg::value("", pg::text);
  exchange(pg::query("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT pg_advisory_xact_lock(1); "
                     "DELETE FROM a; SAVEPOINT s; SELECT pg_advisory_xact_lock(2); DELETE FROM b; "
                     "ROLLBACK TO s; COMMIT"),
           pg::done("BEGIN") + locked + pg::done("DELETE 1") + pg::done("SAVEPOINT") + locked +
               pg::done("DELETE 1") + pg::done("ROLLBACK") + pg::done("COMMIT") + pg::ready());
  EXPECT_THAT(released_by(6), ElementsAre("advisory lock 2"));
  EXPECT_THAT(released_by(7), ElementsAre("advisory lock 1"));
  EXPECT_EQ(at(2).committed_by, 7u);
  EXPECT_EQ(at(2).isolation, Isolation::serializable);
  EXPECT_FALSE(at(5).committed_by);
}

TEST_F(PostgresConversations, AStatementKnowsWhetherItsSessionHasSetATimeout) {
  for (const char* setting : {"SET search_path = shop", "SET statement_timeout = '2s'"}) {
    exchange(pg::query(setting), pg::done("SET") + pg::ready());
    exchange(pg::query("DELETE FROM a"), pg::done("DELETE 1") + pg::ready());
  }
  EXPECT_FALSE(at(1).has_timeout);
  EXPECT_TRUE(at(3).has_timeout);
}

TEST_F(PostgresConversations, AFailedTransactionLosesItsLocksAtOnceAndCannotCommit) {
  exchange(pg::query("BEGIN; SELECT pg_advisory_xact_lock(1); DELETE FROM a; SELECT 1 / 0"),
           pg::done("BEGIN") + pg::value("", pg::text) + pg::done("DELETE 1") + pg::error("22012") +
               pg::ready('E'));
  exchange(pg::query("COMMIT"), pg::done("ROLLBACK") + pg::ready());
  EXPECT_THAT(released_by(3), ElementsAre("advisory lock 1"));
  EXPECT_EQ(at(4).action, Event::Action::rollback);
  EXPECT_FALSE(at(2).committed_by);
}

TEST_F(PostgresConversations, AnErrorAtTheSyncFailsTheStatementBeforeIt) {
  exchange(pg::parse("", "DELETE FROM a") + pg::execute("", {}) + pg::message('S'),
           pg::message('1') + pg::message('2') + pg::message('n') + pg::done("DELETE 1") +
               pg::error("40001") + pg::ready());
  EXPECT_EQ(at(0).result.code, "40001");
  EXPECT_FALSE(at(0).committed_by);
}

TEST(PostgresValues, BinaryValuesReadAsTheServerPrintsThem) {
  const auto text_of = [](const std::string& bytes, std::uint64_t type) {
    return postgres_value(bytes, type, true).bytes;
  };
  EXPECT_EQ(text_of(big_endian(0x0002'0000'4000'0002, 8) + big_endian(0x000c'1388, 4), 1700),
            "-12.50");
  EXPECT_EQ(text_of(big_endian(86'401'500'000, 8), 1184), "2000-01-02 00:00:01.5+00");
  EXPECT_EQ(text_of(big_endian(30'000'000, 8) + big_endian(1, 4) + big_endian(0, 4), 1186),
            "1 day 00:00:30");
}

TEST_F(Conversations, MariadbNeedNotRepeatTheColumnsOfAPreparedStatement) {
  connect_to_mariadb();
  const std::string column = "\3def\0\0\0\3got\0\x0c\0\0\0\0\0\0\3\0\0\0\0\0"s;
  const std::string eof = "\xfe\0\0\2\0"s;
  exchange(packet(0, "\x16SELECT GET_LOCK(?, 0) AS got"), packet(1, "\0\7\0\0\0\1\0\1\0\0\0\0"s) +
                                                              packet(2, column) + packet(3, eof) +
                                                              packet(4, column) + packet(5, eof));
  exchange(packet(0, "\x17\7\0\0\0\0\1\0\0\0\0\1\xfd\0\3job"s),
           packet(1, "\1\0"s) + packet(2, eof) + packet(3, "\0\0\1\0\0\0"s) + packet(4, eof));
  EXPECT_THAT(texts(), ElementsAre("SELECT GET_LOCK('job', 0) AS got -> 1"));
  EXPECT_EQ(std::tie(at(0).locks.at(0).lock, at(0).locks.at(0).succeeded), std::tuple("job", true));
}

TEST_F(Conversations, AReleaseWhoseValueMysqlDiscardsHasSucceeded) {
  connect_to_mariadb();
  exchange(packet(0, "\3DO RELEASE_LOCK('job')"), packet(1, "\0\0\0\2\0\0\0"s));
  exchange(packet(0, "\3DO GET_LOCK('job', 0)"), packet(1, "\0\0\0\2\0\0\0"s));
  EXPECT_TRUE(at(0).locks.at(0).succeeded);
  EXPECT_FALSE(at(1).locks.at(0).succeeded);
}

TEST_F(Conversations, AnUpdateOfMysqlThatChangesNothingHasStillMatched) {
  connect_to_mariadb();
  exchange(packet(0, "\3UPDATE `t` SET n = 1"),
           packet(1, "\0\0\0\2\0\0\0(Rows matched: 1  Changed: 0  Warnings: 0"s));
  EXPECT_EQ(std::tie(at(0).result.row_count, at(0).result.changed_rows), std::tuple(1u, 0u));
  EXPECT_TRUE(at(0).accesses.at(0).has_effect);
  EXPECT_EQ(at(0).committed_by, 0u);
}

TEST_F(Conversations, HttpSkipsInterimResponsesAndBodies) {
  exchange(
      "POST /a/17 HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}HEAD /b HTTP/1.1\r\n\r\n"
      "GET /c HTTP/1.1\r\n\r\n",
      "HTTP/1.1 103 Early Hints\r\n\r\n"
      "HTTP/1.1 409 Conflict\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n"
      "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nHTTP/1.0 200 OK\r\n\r\nuntil the end");
  conversation.end();
  EXPECT_THAT(texts(),
              ElementsAre("POST /a/17 -> 409 Conflict", "HEAD /b -> 200 OK", "GET /c -> 200 OK"));
  EXPECT_EQ(at(0).shape, "POST /a/?");
}

TEST_F(Conversations, AnUnknownOrEncryptedProtocolStillGivesEvents) {
  conversation.from_client(big_endian(8, 4) + big_endian(80877103, 4));
  conversation.from_server("S");
  conversation.from_client("\x16\3\1hello 17");
  EXPECT_FALSE(conversation.is_readable());
  EXPECT_EQ(std::tie(at(0).action, at(0).shape), std::tuple(Event::Action::sent, "up to 16 bytes"));
}

}  // namespace
}  // namespace lockstep::protocols
