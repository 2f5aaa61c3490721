// Which fixtures and requests of in-process tests a later request needs. No test runs a program.
#include "programs/deployment/recorded/suite_history.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "formats/protocols/sql_statement.hpp"
#include "programs/deployment/recorded/fixture_statements.hpp"

namespace lockstep::deployment {
namespace {

class RolledBackTests : public testing::Test {
 protected:
  /// All statements are in one transaction, which is never committed.
  void send(std::initializer_list<const char*> statements) {
    for (const char* sql : statements) {
      Event event = protocols::SqlStatement(sql, Protocol::postgres).event({}, WallTime());
      event.protocol = Protocol::postgres;
      event.statement = sql;
      event.result.status = EventResult::Status::ok;
      event.connection = event.transaction = 0;
      if (event.name == "ROLLBACK") event.locks = {{LockOperation::Kind::release}};
      event.sent = now_ += 1ms;
      history_.add_statement(
          event, event.name == "DROP"
                     ? exchange_in_prepared_database(event, {})
                     : Exchange{"db", {.method = std::string(sql_method), .body = sql}});
    }
  }

  void call(const std::string& name, std::initializer_list<const char*> statements = {}) {
    const WorldTime from = now_ += 1ms;
    history_.add_call(
        {from, from + 1s, Exchange{"app", {"POST", "/", 0, {}, name}, {.status = 200}}});
    send(statements);
    now_ = from + 1s;
  }

  /// "BODY" or "BODY after BODY".
  std::vector<std::string> requests() {
    const RecordedRequests all = requests_of_suite(std::move(history_).take());
    std::vector<std::string> lines;
    for (const RecordedRequest& request : all) {
      lines.push_back(request.body);
      for (const std::size_t need : request.needs)
        lines.back() += " after " + std::ranges::find(all, need, &RecordedRequest::number)->body;
    }
    return lines;
  }

 private:
  SuiteHistory history_;
  WorldTime now_{};
};

TEST_F(RolledBackTests, NeedTheFixturesOfTheirClassButNothingOfEachOther) {
  send({"BEGIN", "DELETE FROM a", "SAVEPOINT one", "DELETE FROM b"});
  call("first", {"DELETE FROM c"});
  send({"ROLLBACK TO SAVEPOINT one", "SAVEPOINT two"});
  call("second");
  EXPECT_THAT(requests(),
              testing::ElementsAre("DELETE FROM a", "DELETE FROM b after DELETE FROM a",
                                   "first after DELETE FROM b", "second after DELETE FROM a"));
}

TEST_F(RolledBackTests, LoseTheFixturesThatNoRequestHasSeen) {
  send({"BEGIN", "SAVEPOINT one", "DELETE FROM a", "ROLLBACK TO SAVEPOINT one"});
  call("only");
  send({"DELETE FROM b"});
  EXPECT_THAT(requests(), testing::ElementsAre("only"));
}

TEST_F(RolledBackTests, HaveNoStatementAboutASavepointAsAFixture) {
  send({"BEGIN", "SAVEPOINT one", "ROLLBACK TO SAVEPOINT one", "RELEASE SAVEPOINT one"});
  call("only");
  EXPECT_THAT(requests(), testing::ElementsAre("only"));
}

TEST_F(RolledBackTests, NeedNothingFromBeforeTheirTablesWereDropped) {
  call("first");
  send({"DROP INDEX by_name"});
  call("second");
  send({"DROP TABLE a"});
  call("third");
  EXPECT_THAT(requests(), testing::ElementsAre("first", "second after first", "third"));
}

TEST_F(RolledBackTests, KeepARequestThatRollsBackItsOwnWork) {
  send({"BEGIN"});
  call("first", {"SAVEPOINT own", "DELETE FROM a", "ROLLBACK TO SAVEPOINT own"});
  call("second");
  EXPECT_THAT(requests(), testing::ElementsAre("first", "second after first"));
}

}  // namespace
}  // namespace lockstep::deployment
