// The cause and the fix that follow from a conversation.
#include <gmock/gmock.h>

#include <map>

#include "tests/programs/events/diagnosed_network.hpp"

namespace lockstep::events {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

class Causes : public testing::Test, protected TestNetwork {
 protected:
  /// The client sends a statement. `result` is a value, a command tag, or empty for no row.
  void sql(int client, const std::string& statement, const std::string& result = "") {
    namespace pg = wire::pg;
    const bool is_new = !sessions_.contains(client);
    Connection& session = connection(sessions_, client, "db-1");
    if (is_new) exchange(session, pg::startup(), pg::ready());
    if (statement.starts_with("BEGIN") || statement == "COMMIT")
      is_open_[client] = statement != "COMMIT";
    const std::string answer =
        !statement.starts_with("SELECT") ? pg::done(result.empty() ? statement : result)
        : result.empty()
            ? pg::columns({{"c", pg::text}}) + pg::done("SELECT 0")
            : pg::value(result, result == "t" || result == "f" ? pg::boolean : pg::text);
    exchange(session, pg::query(statement), answer + pg::ready(is_open_[client] ? 'T' : 'I'));
  }
  void redis(int client, const redis::Words& words) {
    call(connection(caches_, client, "cache-1"), words);
  }

  void crash(int client) {
    const WorldTime now = log().events.back().answered + 1us;
    outcome.record.faults.push_back({0, "crash", {name_of(client)}, "crashed", now, now + 1ms});
    outcome.record.nodes.push_back({name_of(client), "process dead", now});
    wait(5ms);
  }

  /// "lost-update/no-lock".
  std::string cause(const std::string& property = "invariants") {
    diagnosis = diagnosis_of(*this, property, outcome);
    for (const StoryStep& step : diagnosis.evidence) marks.push_back(step.mark);
    return diagnosis.anomaly + "/" + diagnosis.mechanism;
  }

  Outcome outcome;
  Diagnosis diagnosis;
  std::vector<std::string> marks;

 private:
  static std::string name_of(int client) { return "app-" + std::to_string(client); }
  Connection& connection(std::map<int, Connection*>& known, int client, const std::string& server) {
    if (!known.contains(client)) known[client] = &connect(name_of(client), server);
    return *known[client];
  }

  std::map<int, Connection*> sessions_;
  std::map<int, Connection*> caches_;
  std::map<int, bool> is_open_;
};

TEST_F(Causes, TwoEqualUpsertsThatNameNoKeyAreNoWriteSkew) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM stock WHERE id = 1", "5");
  for (const int client : {1, 2}) {
    sql(client, "INSERT INTO stock VALUES (1, 4) ON CONFLICT (id) DO UPDATE SET c = 4",
        "INSERT 0 1");
  }
  EXPECT_EQ(cause(), "lost-update/no-lock");
}

TEST_F(Causes, TwoReadsBeforeTwoOverwritesAreALostUpdate) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM stock WHERE id = 1", "5");
  for (const int client : {1, 2}) sql(client, "UPDATE stock SET c = 4 WHERE id = 1", "UPDATE 1");
  EXPECT_EQ(cause(), "lost-update/no-lock");
  EXPECT_THAT(diagnosis.cause, HasSubstr("app-2 read stock, app-1 changed it"));
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("FOR UPDATE"));
}

TEST_F(Causes, WithoutAnExperimentEvenAnObviousRaceIsNoCause) {
  for (const int client : {1, 2}) redis(client, {"GET", "n"});
  for (const int client : {1, 2}) redis(client, {"SET", "n", "1"});
  diagnosis = diagnosis_of(*this, "invariants", {}, false);
  EXPECT_THAT(diagnosis.cause, HasSubstr("not known"));
  EXPECT_THAT(diagnosis.anomaly + diagnosis.fix.text, IsEmpty());
}

TEST_F(Causes, ThreeUnitsCanFormACycleThatNoPairForms) {
  redis(1, {"GET", "batch"});
  redis(2, {"INCR", "batch"});
  redis(3, {"MGET", "batch", "receipts"});
  redis(1, {"INCR", "receipts"});
  EXPECT_EQ(cause(), "dependency-cycle/");
  EXPECT_THAT(diagnosis.cause, HasSubstr("app-3 read receipts before app-1 changed it"));
}

TEST_F(Causes, TwoRowsOfOneTableCanBeReadWithSkew) {
  sql(1, "SELECT c FROM stock WHERE id = 1", "5");
  sql(2, "UPDATE stock SET c = c - 1 WHERE id = 1", "UPDATE 1");
  sql(2, "UPDATE stock SET c = c + 1 WHERE id = 2", "UPDATE 1");
  sql(1, "SELECT c FROM stock WHERE id = 2", "6");
  EXPECT_EQ(cause(), "read-skew/");
}

TEST_F(Causes, UpdatesOfDifferentRowsFormNoCycleAndGetNoName) {
  for (const int client : {1, 2})
    sql(client, "SELECT c FROM stock WHERE id = " + std::to_string(client), "5");
  for (const int client : {1, 2})
    sql(client, "UPDATE stock SET c = 4 WHERE id = " + std::to_string(client), "UPDATE 1");
  EXPECT_EQ(cause(), "/");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("Hold one lock"));
  EXPECT_THAT(diagnosis.evidence,
              Contains(testing::Field(&StoryStep::text, HasSubstr("UPDATE stock"))));
}

TEST_F(Causes, AProgramThatReadsAgainUnderTheLockIsNotAdvisedToDoSo) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM stock WHERE id = 1", "5");
  for (const int client : {1, 2}) {
    sql(client, "BEGIN");
    sql(client, "SELECT c FROM stock WHERE id = 1 FOR UPDATE", client == 1 ? "5" : "4");
    sql(client, "UPDATE stock SET c = 3 WHERE id = 1", "UPDATE 1");
    sql(client, "COMMIT");
  }
  EXPECT_EQ(cause(), "lost-update/read-before-lock");
  EXPECT_THAT(diagnosis.fix.text, testing::Not(HasSubstr("Read the data")));
}

TEST_F(Causes, ARowLockOutsideATransactionEndsWithItsStatement) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM stock WHERE id = 1 FOR UPDATE", "5");
  for (const int client : {1, 2}) sql(client, "UPDATE stock SET c = 4 WHERE id = 1", "UPDATE 1");
  EXPECT_EQ(cause(), "lost-update/statement-lock");
}

TEST_F(Causes, ASnapshotFromBeforeTheLockMissesTheLastHoldersWrite) {
  for (const int client : {1, 2}) {
    sql(client, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    sql(client, "SELECT name FROM users WHERE id = 1", "ann");
  }
  for (const int client : {1, 2}) {
    sql(client, "SELECT pg_try_advisory_xact_lock(7)", "t");
    sql(client, "SELECT count(*) FROM seats", "9");
    sql(client, "INSERT INTO seats (n) VALUES (10)", "INSERT 0 1");
    sql(client, "COMMIT");
  }
  EXPECT_EQ(cause(), "write-skew/snapshot-before-lock");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("READ COMMITTED"));
}

TEST_F(Causes, TwoInsertsAfterTwoEmptyReadsAreADoubleInsert) {
  for (const int client : {1, 2}) sql(client, "SELECT 1 FROM users WHERE email = 'a'");
  for (const int client : {1, 2})
    sql(client, "INSERT INTO users (email) VALUES ('a')", "INSERT 0 1");
  EXPECT_EQ(cause(), "double-insert/no-lock");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("unique index on users for (email)"));
}

TEST_F(Causes, ARowThatTwoUnitsReadAndDeleteIsUsedTwice) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM codes WHERE id = 1", "5");
  for (const int client : {1, 2}) {
    sql(client, "INSERT INTO tokens (code) VALUES (1)", "INSERT 0 1");
    sql(client, "DELETE FROM codes WHERE id = 1", client == 1 ? "DELETE 1" : "DELETE 0");
  }
  EXPECT_EQ(cause(), "double-use/no-lock");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("Check how many rows were deleted"));
}

TEST_F(Causes, TheSecondToDeleteARowMayBeTheRivalAndSelectItFromAList) {
  for (const int client : {1, 2}) sql(client, "SELECT c FROM codes WHERE lower(c) = 'a'", "5");
  sql(1, "DELETE FROM codes WHERE id IN (1)", "DELETE 1");
  sql(2, "DELETE FROM codes WHERE id IN (1)", "DELETE 0");
  EXPECT_EQ(cause(), "double-use/no-lock");
}

TEST_F(Causes, TheEvidenceForAMissingItemFollowsItAndNotTheLastChanges) {
  redis(1, {"LPUSH", "jobs", "order-17"});
  redis(2, {"RPOP", "jobs"});
  redis(3, {"SADD", "done", "order-18"});
  outcome.record.application.invariants = {
      {.name = "done", .status = Status::violated, .missing = "order-17"}};
  diagnosis = diagnosis_of(*this, "invariants", outcome, false);
  EXPECT_THAT(diagnosis.cause, HasSubstr("follows the missing item order-17"));
  ASSERT_THAT(diagnosis.evidence, testing::SizeIs(2));
  EXPECT_THAT(diagnosis.evidence.back().text, HasSubstr("RPOP jobs"));
  EXPECT_EQ(diagnosis.evidence.back().mark, "last seen");
}

TEST_F(Causes, ASetNxThatGivesTheDataItsFirstValueIsNoLock) {
  for (const int client : {1, 2}) {
    redis(client, {"SET", "balance", "100", "NX"});
    redis(client, {"GET", "balance"});
  }
  for (const int client : {1, 2}) redis(client, {"SET", "balance", "90"});
  EXPECT_EQ(cause(), "lost-update/no-lock");
}

TEST_F(Causes, WritesToDifferentRowsAfterOneCountAreWriteSkew) {
  for (const int client : {1, 2}) sql(client, "SELECT count(*) FROM duties WHERE active", "2");
  for (const int client : {1, 2})
    sql(client, "UPDATE duties SET active = false WHERE id = " + std::to_string(client),
        "UPDATE 1");
  EXPECT_EQ(cause(), "write-skew/no-lock");
}

TEST_F(Causes, WriteSkewAcrossTwoTablesNamesBoth) {
  sql(1, "SELECT c FROM savings WHERE id = 1", "5");
  sql(2, "SELECT c FROM checking WHERE id = 1", "5");
  sql(2, "UPDATE savings SET c = 0 WHERE id = 1", "UPDATE 1");
  sql(1, "UPDATE checking SET c = 0 WHERE id = 1", "UPDATE 1");
  EXPECT_EQ(cause(), "write-skew/no-lock");
  EXPECT_THAT(diagnosis.cause, HasSubstr("savings or checking"));
}

TEST_F(Causes, AReadIsNotBlamedForMissingAChangeThatCameAfterItsUnitsWrites) {
  sql(1, "UPDATE orders SET c = 1 WHERE id = 1", "UPDATE 1");
  sql(2, "SELECT c FROM invoices WHERE id = 1", "0");
  sql(2, "SELECT c FROM orders WHERE id = 1", "1");
  sql(2, "UPDATE orders SET c = 2 WHERE id = 1", "UPDATE 1");
  sql(2, "UPDATE invoices SET c = 2 WHERE id = 1", "UPDATE 1");
  sql(1, "UPDATE invoices SET c = 1 WHERE id = 1", "UPDATE 1");
  EXPECT_EQ(cause(), "write-order/no-lock");
  EXPECT_THAT(diagnosis.cause, HasSubstr("app-1 came before app-2 at orders"));
}

TEST_F(Causes, AValueThatIsCachedAfterItsInvalidationIsAStaleCacheEntry) {
  sql(1, "SELECT price FROM items WHERE id = 1", "5");
  sql(2, "UPDATE items SET price = 6 WHERE id = 1", "UPDATE 1");
  redis(2, {"DEL", "price:1"});
  redis(1, {"SET", "price:1", "5"});
  EXPECT_EQ(cause(), "stale-cache-entry/no-lock");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("Hold one lock"));
}

TEST_F(Causes, ALockThatIsReleasedBeforeTheCommitIsNamed) {
  for (const int client : {1, 2}) {
    redis(client, {"SET", "lock", "me", "NX", "PX", "5000"});
    sql(client, "BEGIN");
    sql(client, "SELECT c FROM stock WHERE id = 1", "5");
    if (client == 2) sql(1, "COMMIT");
    sql(client, "UPDATE stock SET c = 4 WHERE id = 1", "UPDATE 1");
    redis(client, {"DEL", "lock"});
  }
  sql(2, "COMMIT");
  EXPECT_EQ(cause(), "lost-update/released-before-commit");
}

TEST_F(Causes, AJobThatIsCutBetweenTwoStoresGetsAnOutboxAndNotOneTransaction) {
  sql(2, "INSERT INTO orders (id) VALUES (1)", "INSERT 0 1");
  redis(2, {"RPUSH", "shipments", "1"});
  sql(1, "INSERT INTO orders (id) VALUES (2)", "INSERT 0 1");
  crash(1);
  EXPECT_EQ(cause(), "interrupted-job/");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("outbox"));
  EXPECT_THAT(marks, Contains("never sent"));
}

TEST_F(Causes, AJobThatIsCutWithinOneDatabaseGetsOneTransaction) {
  sql(2, "UPDATE accounts SET n = n - 1 WHERE id = 1", "UPDATE 1");
  sql(2, "INSERT INTO ledger (id) VALUES (1)", "INSERT 0 1");
  sql(1, "UPDATE accounts SET n = n - 1 WHERE id = 2", "UPDATE 1");
  crash(1);
  EXPECT_EQ(cause(), "interrupted-job/");
  EXPECT_THAT(diagnosis.fix.text, HasSubstr("one transaction"));
}

TEST_F(Causes, ACrashAfterACompleteJobExplainsNothing) {
  for (const int client : {2, 1})
    sql(client, "INSERT INTO orders (id) VALUES (" + std::to_string(client) + ")", "INSERT 0 1");
  crash(1);
  EXPECT_EQ(cause(), "/");
}

TEST_F(Causes, AMessageThatOvertakesItsCommitIsNamed) {
  sql(1, "BEGIN");
  sql(1, "INSERT INTO photos (id) VALUES (7)", "INSERT 0 1");
  redis(1, {"LPUSH", "jobs", "7"});
  redis(2, {"RPOP", "jobs"});
  sql(2, "SELECT id FROM photos WHERE id = 7");
  sql(1, "COMMIT");
  EXPECT_EQ(cause(), "read-skew/");
  EXPECT_EQ(diagnosis.fix.text, "Write to jobs only after the commit.");
}

TEST_F(Causes, AClaimThatIsReadBackAndNeverFinishedIsAnInterruptedJob) {
  for (const int client : {2, 1}) {
    sql(client, "SELECT id FROM jobs WHERE state = 'running'");
    sql(client, "UPDATE jobs SET state = 'running' WHERE state = 'new'", "UPDATE 1");
    sql(client, "SELECT id FROM jobs WHERE state = 'running'", "7");
    if (client == 2) sql(client, "DELETE FROM jobs WHERE id = 7", "DELETE 1");
  }
  crash(1);
  EXPECT_EQ(cause(), "interrupted-job/");
}

TEST_F(Causes, TwoConsumersThatFinishOutOfOrderAreNamed) {
  redis(3, {"RPUSH", "reports", "4", "5"});
  for (const int client : {1, 2}) redis(client, {"LPOP", "reports"});
  for (const int client : {2, 1})
    sql(client, "UPDATE positions SET report = 4 WHERE trip = 1", "UPDATE 1");
  EXPECT_EQ(cause(), "write-order/no-lock");
}

TEST_F(Causes, AnInnerLoopDoesNotSeparateAReadFromTheWriteThatDependsOnIt) {
  redis(2, {"HSET", "pending", "a", "1"});
  redis(1, {"HGETALL", "pending"});
  for (const char* id : {"1", "2"})
    sql(1, std::string("INSERT INTO bills VALUES (") + id + ")", "INSERT 0 1");
  redis(2, {"HSET", "pending", "b", "1"});
  redis(1, {"DEL", "pending"});
  EXPECT_EQ(cause(), "lost-update/no-lock");
}

TEST_F(Causes, TwoUncommittedWritesThatEachOthersReadMissesAreWriteSkew) {
  for (const int client : {1, 2}) {
    sql(client, "BEGIN");
    sql(client, "UPDATE signers SET signed = true WHERE id = " + std::to_string(client),
        "UPDATE 1");
  }
  for (const int client : {1, 2})
    sql(client, "SELECT count(*) FROM signers WHERE contract = 5", "1");
  for (const int client : {1, 2}) sql(client, "COMMIT");
  EXPECT_EQ(cause(), "write-skew/no-lock");
}

TEST_F(Causes, AStatementThatADriverSendsByItselfIsNoWork) {
  sql(1, "DEALLOCATE pdo_stmt_1");
  EXPECT_TRUE(is_preamble(log().events.back()));
}

TEST_F(Causes, AStarvingClientIsTracedToTheAcquisitionThatWasNeverReleased) {
  sql(1, "SELECT pg_try_advisory_lock(7)", "t");
  sql(2, "SELECT pg_try_advisory_lock(7)", "f");
  EXPECT_EQ(cause("deadlock-freedom"), "starvation/never-released");
  EXPECT_THAT(diagnosis.cause, HasSubstr("app-1 acquired advisory lock 7"));
}

TEST_F(Causes, AReleaseWhoseArgumentOnlyTheServerKnowsIsNoLeak) {
  sql(1, "SELECT pg_try_advisory_lock(7)", "t");
  sql(2, "SELECT pg_try_advisory_lock(7)", "f");
  sql(1, "SELECT pg_advisory_unlock(objid) FROM pg_locks", "t");
  EXPECT_EQ(cause("deadlock-freedom"), "/");
  EXPECT_THAT(diagnosis.fix.text, IsEmpty());
}

}  // namespace
}  // namespace lockstep::events
