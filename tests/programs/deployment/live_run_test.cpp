// Undoing the data between the orders of one simulation.
#include "harness/live_run.hpp"

#include <filesystem>
#include <regex>

#include "harness/directed/fresh_runs.hpp"
#include "harness/directed/orders.hpp"
#include "tests/programs/deployment/orders_on_stores.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

/// Request 1 changes data. Request 2 copies all data to the key `state`, where a result shows it.
class Undoing : public OrdersOnStores {
 protected:
  std::string changes_by(const std::vector<std::size_t>& requests) {
    const Scenario scenario = with_requests(requests);
    if (!live_) live_.emplace(scenario, 0);
    const Outcome outcome = live_->follow(scenario).value_or(Outcome());
    EXPECT_TRUE(live_->can_go_on()) << directed::unit_log_of(outcome).data_error;
    // An undo gives a key its time back.
    return std::regex_replace(text_of_changes(outcome), std::regex(R"(expires=\d+)"), "expires");
  }

  /// Returns the changes of request 1.
  std::string expect_that_it_is_undone() {
    const std::string state = changes_by({2});
    const std::string changes = changes_by({1});
    EXPECT_THAT(state, HasSubstr("status=200"));
    EXPECT_THAT(changes, HasSubstr("status=200"));
    EXPECT_THAT(changes_by({1, 2}), testing::Not(HasSubstr(state)));
    EXPECT_EQ(changes_by({2}), state);
    EXPECT_EQ(changes_by({1}), changes);
    return changes;
  }

 private:
  std::optional<LiveRun> live_;
};

TEST_F(Undoing, RestoresEachTypeOfRedisKeyWithItsExpiry) {
  start("", R"py(
import redis
r = redis.Redis(host='cache')
if r.setnx('s', b'\0\xff'):
  r.rpush('l', 2, 1); r.sadd('set', 'a'); r.hset('h', 'f', 1); r.zadd('z', {'a': 1.5, 'b': 2})
  r.xadd('x', {'f': 1}); r.xgroup_create('x', 'g', 0); r.set('brief', 1, ex=100)
def handle(n):
  if n == 1:
    r.delete('s'); r.lpop('l'); r.sadd('set', 'b'); r.hincrby('h', 'f'); r.zincrby('z', 1, 'a')
    r.xreadgroup('g', 'c', {'x': '>'}); r.persist('brief')
    r.eval("redis.call('SET', 'unnamed', 1)", 0)
  else:
    r.set('state', repr([r.get('s'), r.lrange('l', 0, -1), r.smembers('set'), r.hgetall('h'),
      r.get('unnamed'), r.zrange('z', 0, -1, withscores=True),
      r.xpending('x', 'g')['pending'], r.ttl('brief') > 0])))py");
  EXPECT_THAT(expect_that_it_is_undone(), HasSubstr("brief - expires"));
}

TEST_F(Undoing, RestoresTheRowsAndSequencesOfPostgres) {
  file("app/schema.sql", R"sql(
CREATE TABLE "Parent" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, note text, data json,
  bytes bytea, list int[], twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE TABLE child (parent int REFERENCES "Parent" ON DELETE CASCADE, x float8);
CREATE TABLE parts (n int) PARTITION BY RANGE (n);
CREATE TABLE part PARTITION OF parts DEFAULT;
INSERT INTO "Parent" (note, data, bytes, list) VALUES (E'it''s "\\', 'null', '\x00ff', '{1,NULL}');
INSERT INTO child VALUES (1, 0.1), (1, 0.1); INSERT INTO parts VALUES (1);)sql");
  start(R"(db = { kind = "postgres", init = "schema.sql" })", R"py(
import psycopg2
db = psycopg2.connect(os.environ['DATABASE_URL']); db.autocommit = True
def handle(n):
  sql = db.cursor()
  if n == 1:
    sql.execute('DELETE FROM "Parent"; INSERT INTO "Parent" DEFAULT VALUES; TRUNCATE parts')
    sql.execute('INSERT INTO parts VALUES (2), (2)')
  else:
    sql.execute('SELECT p::text FROM "Parent" p UNION ALL SELECT c::text FROM child c '
      'UNION ALL SELECT n::text FROM parts')
    call('SET', 'state', sql.fetchall()))py",
        "postgres://app@db/app");
  EXPECT_THAT(expect_that_it_is_undone(), testing::AllOf(HasSubstr("child - "), HasSubstr("id=2")));
}

TEST_F(Undoing, LeavesTheLastValueOfTheProgramsOwnSequence) {
  file("app/schema.sql", "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (START 70));");
  start(R"(db = { kind = "postgres", init = "schema.sql" })", R"py(
import psycopg2
db = psycopg2.connect(os.environ['DATABASE_URL']); db.autocommit = True
def handle(n):
  sql = db.cursor()
  sql.execute('INSERT INTO t DEFAULT VALUES; SELECT lastval()')
  call('SET', 'last', sql.fetchone()[0]))py",
        "postgres://app@db/app");
  EXPECT_THAT(changes_by({1}), testing::ContainsRegex("last \\+.*=70"));
}

TEST_F(Undoing, SLOW_RestoresTheRowsOfMariaDbAfterCascadesAndTriggers) {
  if (!std::filesystem::exists("/usr/sbin/mariadbd"))
    GTEST_SKIP() << "needs MariaDB and PyMySQL, which ./dev test --real installs";
  file("app/schema.sql", R"sql(
CREATE TABLE parent (id int AUTO_INCREMENT PRIMARY KEY, note text, bytes blob,
  bits bit(9), x float);
CREATE TABLE child (id int PRIMARY KEY, parent int,
  FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE);
CREATE TABLE leaf (child int, FOREIGN KEY (child) REFERENCES child (id) ON DELETE SET NULL);
CREATE TABLE audit (n int);
INSERT INTO parent VALUES (1, 'it''s \\', x'00ff', 300, 1.2345678); INSERT INTO child VALUES (1, 1);
INSERT INTO leaf VALUES (1), (1);
CREATE TRIGGER audits AFTER INSERT ON parent FOR EACH ROW INSERT INTO audit VALUES (NEW.id);)sql");
  start(R"(db = { kind = "mariadb", init = "schema.sql" })", R"py(
import pymysql
db = pymysql.connect(host='db', user='app', database='app', autocommit=True)
def handle(n):
  sql = db.cursor()
  if n == 1:
    sql.execute('DELETE FROM parent'); sql.execute('INSERT INTO parent (note) VALUES (NULL)')
  else:
    tables = ['*, x + 0e0 FROM parent', '* FROM child', '* FROM leaf', '* FROM audit']
    call('SET', 'state', [(sql.execute('SELECT ' + one), sql.fetchall()) for one in tables]))py",
        "mysql://app@db/app");
  EXPECT_THAT(expect_that_it_is_undone(),
              testing::AllOf(HasSubstr("leaf + child=null"), HasSubstr("audit + n=2")));
}

TEST_F(Undoing, SLOW_RestoresTheSequencesAndTruncatedTablesOfMariaDb) {
  if (!std::filesystem::exists("/usr/sbin/mariadbd"))
    GTEST_SKIP() << "needs MariaDB and PyMySQL, which ./dev test --real installs";
  start_with_mariadb(R"sql(
CREATE SEQUENCE numbers;
CREATE TABLE carts (n int); INSERT INTO carts VALUES (7);
CREATE TABLE totals (n int) ENGINE = MyISAM; INSERT INTO totals VALUES (0);
CREATE PROCEDURE empty_carts() TRUNCATE carts;)sql",
                     R"py(
  if n == 1:
    sql.execute('CALL empty_carts()'); sql.execute('INSERT INTO carts VALUES (NEXTVAL(numbers))')
    sql.execute('BEGIN'); sql.execute('UPDATE totals SET n = n + 1'); sql.execute('ROLLBACK')
  else:
    sql.execute('SELECT * FROM carts UNION ALL SELECT * FROM totals')
    call('SET', 'state', sql.fetchall()))py");
  EXPECT_THAT(expect_that_it_is_undone(),
              testing::AllOf(HasSubstr("carts - n=7"), HasSubstr("carts + n=1"),
                             HasSubstr("totals + n=1")));
}

/// Each order leaves the workers idle, and they begin their next round with a heartbeat.
class UndoingOfJobs : public Deployments {
 protected:
  Scenario with_two_jobs(const UnitStatement& stop = {}) {
    const std::string target = deploy("cache = \"redis\"\n", R"py(
import redis, time
r = redis.Redis(host='cache')
if r.setnx('filled', 1): r.rpush('jobs', 'a', 'b')
while True:
  r.incr('heartbeat')
  while job := r.lpop('jobs'): r.sadd('done', job)
  time.sleep(5))py",
                                      "");
    Scenario scenario = deployment::scenario_of({content(target), path("app")}, "app");
    fill_defaults(scenario);
    scenario.duration = 5min;
    return with_order(scenario, {.loops = {"app sends LPOP jobs to cache-1"},
                                 .units = {{"app"}, {"app"}},
                                 .stop = stop,
                                 .rivals = stop.name.empty() ? 0U : 1U});
  }

  directed::FreshRuns fresh_{[](const Scenario& scenario) { return run(scenario); }, 0};
  const std::unique_ptr<directed::Experiments> batch_ = fresh_.start_batch();
};

TEST_F(UndoingOfJobs, AJobReachesItsStopAlthoughAnEarlierOrderLeftTheWorkersIdle) {
  batch_->run_one(with_two_jobs());
  const Outcome stopped = batch_->run_one(with_two_jobs({"app sends SADD done to cache-1"}));
  EXPECT_TRUE(directed::unit_log_of(stopped).stop);
  EXPECT_FALSE(batch_->is_unaffected_by_memory());
}

TEST_F(UndoingOfJobs, ABatchNoticesThatItsJobsDoOtherWorkThanAfterAStart) {
  batch_->run_one(with_two_jobs());
  batch_->run_one(with_two_jobs());
  EXPECT_FALSE(batch_->is_unaffected_by_memory());
}

}  // namespace
}  // namespace lockstep
