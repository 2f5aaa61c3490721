// Writes that fire no trigger or name no key, and the audit that finds an undo's failure.
#include <filesystem>

#include "harness/directed/fresh_runs.hpp"
#include "programs/deployment/directed/stores/list_changes.hpp"
#include "programs/deployment/directed/stores/sql_store.hpp"
#include "tests/programs/deployment/orders_on_stores.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class UnseenWrites : public OrdersOnStores {
 protected:
  /// Whether the results of a batch with these orders count.
  bool is_batch_trusted(const std::vector<std::vector<std::size_t>>& orders) {
    const std::unique_ptr<directed::Experiments> batch = fresh_.start_batch();
    for (const std::vector<std::size_t>& order : orders)
      EXPECT_THAT(text_of_changes(batch->run_one(with_requests(order))), HasSubstr("status=200"));
    return batch->is_unaffected_by_memory();
  }

  directed::FreshRuns fresh_{[](const Scenario& scenario) { return run(scenario); }, 0};
};

TEST_F(UnseenWrites, TheOrderOfAListATtlAndAConsumerGroupAreData) {
  start("", R"py(
import redis
r = redis.Redis(host='cache')
if r.setnx('pass', 1):
  r.pexpireat('pass', 4000000000000); r.rpush('songs', 'a', 'b', 'c')
  r.xadd('jobs', {'n': 1}); r.xadd('jobs', {'n': 2}); r.xgroup_create('jobs', 'g', 0)
def handle(n):
  r.lmove('songs', 'songs'); r.pexpireat('pass', 4100000000500)
  r.xreadgroup('g', 'c', {'jobs': '>'}, count=1))py");
  EXPECT_THAT(text_of_changes(run(with_requests({1}))),
              AllOf(HasSubstr("songs + key=songs position=2 value=a"),
                    HasSubstr("pass + expires=4100000000500"),
                    HasSubstr("jobs + group=g key=jobs undelivered=1"),
                    HasSubstr("jobs + group=g key=jobs pending=n 1")));
  EXPECT_TRUE(is_batch_trusted({{1}, {2, 1}}));
}

TEST_F(UnseenWrites, SLOW_ALostExtensionOfATtlIsARiskButSlidingAndFixedExpiriesPass) {
  const auto exit_code_with = [this](const std::string& statements) {
    const std::string target = deploy("cache = \"redis\"\n", web_server(R"py(
call('SET', 'session', 1, 'EX', 1800); call('SET', 'plan', 1, 'EX', 86400)
def handle(n):
  call('EXPIRE', 'session', 1800); call('INCR', 'calls'); call('EXPIREAT', 'calls', 4000000000)
  )py" + statements),
                                      "ready.port = 8000\n[[load]]\npost = \"/{n}\"\n");
    return lockstep_with({"test", target, "--serializable", "--faults", "none", "-j1"}).code;
  };
  EXPECT_EQ(exit_code_with("call('EXPIRE', 'plan', 86400); call('RPUSH', 'jobs', n)"),
            ExitCode::met);
  EXPECT_EQ(exit_code_with("call('EXPIRE', 'plan', int(call('TTL', 'plan')) + 3600)"),
            ExitCode::violation);
}

TEST_F(UnseenWrites, AKeyThatNoRequestNamesIsComparedInFreshRuns) {
  start("", R"py(
def handle(n):
  call('EVAL', "redis.call('INCR', 'hidden' .. #redis.call('TIME')) error('late')", 0))py");
  EXPECT_THAT(text_of_changes(run(with_requests({1}))), HasSubstr("+ key=hidden2 value=1"));
  EXPECT_FALSE(is_batch_trusted({{1}}));
}

TEST_F(UnseenWrites, PostgresShowsTheWritesThatFireNoOrdinaryTrigger) {
  start_with_postgres(R"sql(
CREATE TABLE stock (n int); INSERT INTO stock VALUES (1);
CREATE TABLE usage (month int) PARTITION BY LIST (month);
CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM stock;
CREATE PROCEDURE close_month() LANGUAGE plpgsql AS $$ BEGIN
  CREATE TABLE usage_5 PARTITION OF usage FOR VALUES IN (5); INSERT INTO usage VALUES (5);
  CREATE TABLE scratch (id serial); INSERT INTO scratch DEFAULT VALUES; DROP TABLE scratch;
  CREATE SCHEMA old; CREATE TABLE old.stock AS SELECT 9 AS n;
  REFRESH MATERIALIZED VIEW total;
END $$;)sql",
                      R"py(
  sql.execute('SET session_replication_role = replica; INSERT INTO stock VALUES (2); RESET ALL')
  sql.execute('ALTER TABLE stock DISABLE TRIGGER ALL; INSERT INTO stock VALUES (3)')
  sql.execute("CALL close_month(); SELECT lo_from_bytea(0, 'scan')"))py");
  const Outcome outcome = run(with_requests({1}));
  EXPECT_THAT(
      text_of_changes(outcome),
      AllOf(HasSubstr("stock + n=2"), HasSubstr("stock + n=3"), HasSubstr("usage_5 + month=5"),
            HasSubstr("stock + (schema)=old n=9"), HasSubstr("total - sum=1"),
            HasSubstr("total + sum=6"), HasSubstr("large_objects + content=scan")));
  EXPECT_THAT(directed::unit_log_of(outcome).unwatched, IsEmpty());
  // Otherwise a write to it would seem to be missing, because its rows are in `usage_5`.
  EXPECT_TRUE(directed::unit_log_of(outcome).schema->tables_with_triggers.contains("usage"));
}

TEST_F(UnseenWrites, ATableThatIsRewrittenOrDroppedIsUnwatchedWhateverItsSize) {
  start_with_postgres(R"sql(
CREATE TABLE small AS SELECT 1 AS n; CREATE TABLE gone AS SELECT 1 AS n;
CREATE TABLE large AS SELECT generate_series(1, 10000) AS n;
CREATE TABLE kept AS SELECT * FROM large;)sql",
                      R"py(
  for table in 'small', 'large': sql.execute(f'ALTER TABLE {table} ALTER n TYPE int USING n + 1')
  sql.execute('DROP TABLE gone; DELETE FROM kept WHERE n = 1'))py");
  const Outcome outcome = run(with_requests({1}));
  EXPECT_THAT(directed::unit_log_of(outcome).unwatched, ElementsAre("gone", "large", "small"));
}

/// The application's trigger also fires during an undo, and only request 2 makes that matter.
TEST_F(UnseenWrites, ABatchDoesNotCountIfAnUndoHasLeftATrace) {
  start_with_postgres(R"sql(
CREATE TABLE orders (n int PRIMARY KEY); CREATE TABLE removals (n int);
CREATE PUBLICATION everything FOR ALL TABLES;
CREATE FUNCTION log_removal() RETURNS trigger LANGUAGE plpgsql
  AS $$ BEGIN INSERT INTO removals VALUES (OLD.n); RETURN NULL; END $$;
CREATE TRIGGER logs AFTER DELETE ON orders FOR EACH ROW WHEN (OLD.n = 2)
  EXECUTE PROCEDURE log_removal();
ALTER TABLE orders ENABLE ALWAYS TRIGGER logs;)sql",
                      R"py(
  sql.execute('CREATE TEMP TABLE notes (n int); DROP TABLE notes')
  sql.execute('CREATE TABLE IF NOT EXISTS orders (n int)')
  sql.execute('INSERT INTO orders VALUES (%s)', [n]))py");
  EXPECT_TRUE(is_batch_trusted({{1}, {3}}));
  EXPECT_FALSE(is_batch_trusted({{1}, {2}}));
}

TEST_F(UnseenWrites, SLOW_MariaDbComparesNewTablesAndReportsWhatItCannotCompare) {
  if (!std::filesystem::exists("/usr/sbin/mariadbd"))
    GTEST_SKIP() << "needs MariaDB and PyMySQL, which ./dev test --real installs";
  start_with_mariadb(R"sql(
CREATE TABLE large AS SELECT seq FROM seq_1_to_3000; CREATE TABLE kept AS SELECT * FROM large;
CREATE TABLE widened (n int); CREATE TABLE prices AS SELECT 1 AS n;
CREATE PROCEDURE clean_up() TRUNCATE large;)sql",
                     R"py(
  if n == 1:
    for statement in ['CALL clean_up()', 'ALTER TABLE widened ADD m int',
        'CREATE TABLE late AS SELECT 1 AS n', 'CREATE TABLE next AS SELECT 2 AS n',
        'RENAME TABLE prices TO last, next TO prices', 'DROP TABLE last']:
      sql.execute(statement)
  sql.execute('UPDATE late SET n = n + 1'); sql.execute('DELETE FROM kept LIMIT 1'))py");
  const Outcome outcome = run(with_requests({1, 2}));
  EXPECT_THAT(text_of_changes(outcome),
              AllOf(HasSubstr("late + n=3"), HasSubstr("prices - n=1"), HasSubstr("prices + n=2")));
  EXPECT_THAT(directed::unit_log_of(outcome).unwatched, ElementsAre("large", "widened"));
}

TEST(TableChecksums, ExplainATableOnlyIfEachOfItsChangesWasNoted) {
  using deployment::Checksums;
  const Checksums initial{{1, {2, 30}}, {2, {1, 5}}, {3, {7, std::nullopt}}, {5, {1, 1}}};
  const std::vector<deployment::RowChanges> phases{{{1, "a", -1, 10}, {1, "b", 1, 11}},
                                                   {{3, "c", 1, 12}, {4, "d", 2, 13}}};
  const Checksums now{{1, {2, 31}}, {2, {1, 6}}, {3, {8, std::nullopt}}, {4, {2, 26}}};
  EXPECT_THAT(deployment::differing_tables(initial, deployment::checksums_before(phases, now)),
              ElementsAre(2, 5));
}

std::string text_of_list_changes(const deployment::Words& before, const deployment::Words& after) {
  std::string text;
  for (const deployment::ListChange& one : deployment::list_changes(before, after))
    text += fmt::format("{}{}@{} ", one.count > 0 ? "+" : "-", one.element, one.position);
  return text;
}

TEST(ListChanges, LeaveOutTheElementsThatStay) {
  EXPECT_EQ(text_of_list_changes({"a", "b", "c"}, {"b", "c", "d"}), "-a@0 +d@2 ");
  EXPECT_EQ(text_of_list_changes({"a", "b", "c"}, {"z", "a", "b"}), "-c@2 +z@0 ");
  EXPECT_EQ(text_of_list_changes({"a", "b", "c"}, {"a", "x", "c"}), "-b@1 +x@1 ");
}

TEST(ListChanges, DifferForAllShortLists) {
  std::vector<deployment::Words> lists(1);
  for (std::size_t i = 0; lists[i].size() < 4; ++i) {
    for (const char* element : {"a", "b", "c"}) {
      deployment::Words longer = lists[i];
      longer.emplace_back(element);
      lists.push_back(std::move(longer));
    }
  }
  for (const deployment::Words& before : lists) {
    std::set<std::string> texts;
    for (const deployment::Words& after : lists) texts.insert(text_of_list_changes(before, after));
    EXPECT_EQ(texts.size(), lists.size());
  }
}

}  // namespace
}  // namespace lockstep
