// Directed runs, the serial oracle, and the experiments behind a cause.
#include "core/order.hpp"
#include "harness/directed/data_comparison.hpp"
#include "harness/directed/orders.hpp"
#include "harness/run.hpp"
#include "tests/programs/deployment/deployments.hpp"
#include "tests/programs/deployment/web_server.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class DirectedRuns : public Deployments {
 protected:
  std::string app(const std::string& handler, const std::string& more = "") const {
    return deploy(
        "cache = \"redis\"",
        web_server("def add(key): call('SET', key, int(call('GET', key) or 0) + 1)\n" + handler),
        requests + more);
  }
  /// `sql` runs one statement in its own transaction.
  std::string sql_app(const std::string& schema, const std::string& handler) const {
    file("app/schema.sql", schema);
    return deploy(R"(db = { kind = "postgres", init = "schema.sql" })",
                  web_server(R"(import psycopg2
db = psycopg2.connect(os.environ['DATABASE_URL']); db.autocommit = True
def sql(text): rows = db.cursor(); rows.execute(text); return rows
)" + handler),
                  "env.DATABASE_URL = \"postgres://app@db/app\"\n" + requests);
  }
  static std::string result(const std::string& target, const std::string& faults = "none") {
    return said_by(
        {"test", target, "--quick", "-q", "-j1", "--faults", faults, "--findings", "none"});
  }
  static nlohmann::json finding(const std::string& target, const std::string& faults = "none") {
    return run_json({"test", target, "--quick", "-j1", "--faults", faults, "--findings", "none"})
        .at("findings")
        .at(0);
  }

  const std::string requests =
      "ready.port = 8000\n[[load]]\npost = \"/{n}\"\ninterval = \"500ms\"\n";
  const std::string counted = "[[invariant]]\nredis = \"GET sum\"\nat_least = \"{succeeded}\"\n";
  /// A scenario file beside the application, with these lines in [order].
  std::string ordered(const std::string& lines) const {
    return file("app/order.toml",
                "lock = 'deployment'\nclients = 2\nduration = '10s'\n"
                "programs.file = 'lockstep.toml'\n[order]\n" +
                    lines);
  }
  static std::string race_before(const std::string& request) {
    return "units = [{ " + first + ", stops_before = { program = 'app', sends = '" + request +
           "', to = 'cache-1' } }, { " + second + ", meanwhile = true }]";
  }

  static inline const std::string first = "request = 1, load = 1, sender = 1, node = 'app-1'";
  static inline const std::string second = "request = 2, load = 1, sender = 2, node = 'app-2'";
};

TEST_F(DirectedRuns, AnOrderDecidesTheResultAndReplays) {
  app("def handle(n): add('sum')", counted);
  EXPECT_THAT(said_by({"run", ordered("units = [{" + first + "}, {" + second + "}]")}),
              StartsWith("PASS"));
  EXPECT_THAT(said_by({"run", ordered(race_before("SET sum")), "-o", path("out")}),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("Lost update")));
  EXPECT_THAT(said_by({"replay", path("out")}), StartsWith("reproduced"));
}

TEST_F(DirectedRuns, AnOrderThatIsNotFollowedCannotPass) {
  app("def handle(n): add('sum')", counted);
  EXPECT_THAT(said_by({"run", ordered("units = [{request=1, load=2, sender=1, node='app-1'}]")}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("load that does not exist")));
  EXPECT_THAT(said_by({"run", ordered("gap = '5m'\nunits = [{" + first + "}]")}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("before its order")));
  EXPECT_THAT(said_by({"run", ordered(race_before("DEL"))}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("app sends SET sum to cache-1")));
}

TEST_F(DirectedRuns, SLOW_ASavedRaceFailsAfterItsStatementsAreRewrittenAndPassesAfterAFix) {
  for (const auto& [check, id, status] : {std::tuple(counted, "data-damage", "BUG"),
                                          std::tuple(std::string(), "not-serializable", "RISK")}) {
    said_by({"test", app("def handle(n): add('sum')", check), "--quick", "--findings",
             path("app/found")});
    const std::string saved = path("app/found/") + id;
    app("def handle(n): call('GETSET', 'sum', int(call('INCRBY', 'sum', 0)) + 1)", check);
    EXPECT_THAT(said_by({"test", saved}), StartsWith(status));
    app("def handle(n): call('INCR', 'sum')", check);
    EXPECT_THAT(said_by({"test", saved}), StartsWith("PASS"));
  }
}

TEST_F(DirectedRuns, SLOW_WithoutAnInvariantALostUpdateIsARiskThatCanBeAcceptedForItsKey) {
  const std::string handler = "def handle(n): add('hits'); add('sum')";
  const std::string accepted = "[accept]\n'not-serializable:hits' = 'a statistic'\n";
  const nlohmann::json found = finding(app(handler, accepted));
  EXPECT_EQ(found.at("id"), "not-serializable");
  EXPECT_THAT(field_of_each(found.at("differences"), "object"), ElementsAre("sum"));
  EXPECT_THAT(result(app("def handle(n): add('hits'); call('INCR', 'sum')", accepted)),
              StartsWith("PASS"));
}

TEST_F(DirectedRuns, OnlyAnAcceptedEntryThatMatchesADifferenceIsReportedAsAccepted) {
  const std::string accepted =
      "[accept]\n'not-serializable:hits' = 'a statistic'\n'not-serializable:hitz' = 'a typo'\n";
  const nlohmann::json result = run_json({"test", app("def handle(n): add('hits')", accepted),
                                          "--quick", "--faults", "none", "--findings", "none"});
  EXPECT_EQ(result.at("status"), "pass");
  EXPECT_THAT(result.at("summary").get<std::string>(),
              testing::ContainsRegex("^no bugs found in .* overlaps? accepted$"));
  EXPECT_THAT(result.at("not_tested").dump(),
              AllOf(HasSubstr("hits (its"), testing::Not(HasSubstr("hitz"))));
  EXPECT_THAT(result.at("warnings").dump(), HasSubstr("hitz"));
}

TEST_F(DirectedRuns, SLOW_APassingConfigurationIsComparedOnlyOnRequest) {
  const std::string handler = "def handle(n): add('hits'); call('INCR', 'sum')";
  EXPECT_THAT(result(app(handler, counted)), StartsWith("PASS"));
  EXPECT_THAT(result(app(handler, counted + "[test]\nserializable = true\n")), StartsWith("RISK"));
}

TEST_F(DirectedRuns, DataInSqliteBesideRedisCannotPass) {
  const std::string handler = R"py(
import sqlite3
def handle(n):
  database = sqlite3.connect('/dev/shm/shared/bank.db', isolation_level=None)
  database.execute('CREATE TABLE IF NOT EXISTS log (n)')
  database.execute('INSERT INTO log VALUES (1)')
  call('INCR', 'sum'))py";
  const nlohmann::json result = run_json({"test", app(handler), "--quick", "--findings", "none"});
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(field_of_each(result.at("gaps"), "id"), ElementsAre("uncompared-store"));
  EXPECT_THAT(result.at("unknown").get<std::string>(), HasSubstr("bank.db"));
}

TEST_F(DirectedRuns, SLOW_GeneratedIdsTimesAndRefusalsAreNoDifference) {
  EXPECT_THAT(result(sql_app("CREATE TABLE log (id serial, n int, at timestamp DEFAULT now()); "
                             "CREATE TABLE stock AS SELECT 0 AS sold;",
                             R"py(
def handle(n):
  [(old,)] = sql('SELECT sold FROM stock')
  if not sql(f'UPDATE stock SET sold = {old + 1} WHERE sold = {old}').rowcount: return 409
  sql(f'INSERT INTO log (n) VALUES ({n})')
  sql(f'INSERT INTO log (n) VALUES (-{n})'))py")),
              StartsWith("PASS"));
}

TEST_F(DirectedRuns, SLOW_ARaceInsideAStoredFunctionHasAWindowButNoName) {
  const nlohmann::json found =
      finding(sql_app("CREATE TABLE seats (n int); CREATE FUNCTION sell() RETURNS void LANGUAGE "
                      "sql AS 'INSERT INTO seats SELECT count(*) FROM seats';",
                      "def handle(n): sql('BEGIN'); sql('SELECT sell()'); sql('COMMIT')"));
  EXPECT_THAT(field_of_each(found.at("window"), "request"), ElementsAre("SELECT sell()", "COMMIT"));
  EXPECT_EQ(found.at("anomaly"), "");
  EXPECT_EQ(found.at("differences").at(0).at("object"), "seats");
  EXPECT_THAT(found.at("fix").dump(), HasSubstr("pg_advisory_xact_lock"));
}

TEST_F(DirectedRuns, TheChangedRowsOfPostgresAreTheFirstAndTheLastVersion) {
  const std::string target =
      sql_app("CREATE TABLE stock AS SELECT 0 AS sold; CREATE TABLE log (n int);", R"py(
def handle(n):
  sql('UPDATE stock SET sold = sold + 1')
  sql('INSERT INTO log VALUES (1)'); sql('DELETE FROM log'))py");
  Scenario scenario = deployment::scenario_of({content(target), path("app")}, "app");
  fill_defaults(scenario);
  const Outcome outcome =
      run(with_order(scenario, {.units = {{"app-1", 1, 1, 1}, {"app-2", 2, 1, 2}}}));
  const std::vector<DataDifference> changes = directed::differences_between(
      {}, directed::DataFilter({"responses"}).changes_in(directed::unit_log_of(outcome).data));
  ASSERT_EQ(changes.size(), 1U) << outcome.gave_up << directed::unit_log_of(outcome).data_error;
  EXPECT_EQ(changes[0].expected, "(sold = 0)");
  EXPECT_EQ(changes[0].actual, "(sold = 2)");
}

TEST_F(DirectedRuns, SLOW_ARaceInsideOneStatementIsFound) {
  const nlohmann::json found = finding(
      sql_app("CREATE TABLE invoices (number numeric(40, 0)); INSERT INTO invoices VALUES (1e30);",
              "def handle(n): sql('INSERT INTO invoices SELECT max(number) + 1 FROM invoices')"));
  EXPECT_EQ(found.at("race").at("rank"), "damaged-data");
  EXPECT_THAT(found.at("cause").get<std::string>(), HasSubstr("while the server executes"));
}

TEST_F(DirectedRuns, SLOW_ATableThatARequestCreatesIsComparedToo) {
  const nlohmann::json found = finding(sql_app("CREATE TABLE log (n int);", R"py(
def handle(n):
  sql('CREATE TABLE IF NOT EXISTS later AS SELECT 0 AS n')
  [(old,)] = sql('SELECT n FROM later')
  sql(f'UPDATE later SET n = {old + 1}'); sql('INSERT INTO log VALUES (1)'))py"));
  EXPECT_THAT(field_of_each(found.at("differences"), "object"), ElementsAre("later"));
}

TEST_F(DirectedRuns, SLOW_ALockOfCheckSetAndVerifyFailsWithTwoStops) {
  const std::string handler = R"py(
def handle(n):
  if call('GET', 'busy'): return 409
  call('SET', 'busy', n)
  if call('GET', 'busy') != str(n): return 409
  add('sum'); call('DEL', 'busy'))py";
  EXPECT_THAT(result(app(handler)), StartsWith("RISK"));
  EXPECT_THAT(result(app(handler, counted)), StartsWith("BUG"));
}

TEST_F(DirectedRuns, WorkAfterTheResponseBelongsToItsRequest) {
  const auto with_later = [this](const std::string& work) {
    return result(
        app("import threading\ndef handle(n): threading.Timer(0.3, lambda: " + work + ").start()"));
  };
  EXPECT_THAT(with_later("add('sum')"), StartsWith("RISK"));
  EXPECT_THAT(with_later("(call('INCR', 'a'), call('INCR', 'b'))"), StartsWith("PASS"));
}

TEST_F(DirectedRuns, SLOW_AKeyWithAShortLifeIsComparedAndIdsFromACounterAreRenamed) {
  EXPECT_THAT(
      result(app("def handle(n): call('SET', 'a', int(call('GET', 'a') or 0) + 1, 'EX', 1)")),
      StartsWith("RISK"));
  EXPECT_THAT(
      result(app("def handle(n): id = call('INCR', 'id'); "
                 "call('HSET', 'order:' + id, 'user', n, 'place', call('INCR', 'places'))")),
      StartsWith("PASS"));
}

TEST_F(DirectedRuns, SLOW_EachRaceIsListedSavedAndMergedOnce) {
  const std::string target =
      deploy("cache = \"redis\"", web_server(R"py(
def handle(n): call('SET', 'ab'[n], int(call('GET', 'ab'[n]) or 0) + 1))py"),
             "ready.port = 8000\n[[load]]\npost = \"/0\"\n[[load]]\npost = \"/1\"\n");
  const std::vector<std::string> test{"test", target,       "--faults",
                                      "none", "--findings", path("app/found")};
  EXPECT_THAT(said_by(test), AllOf(HasSubstr("2 races"),
                                   HasSubstr(R"("not-serializable:b in POST /1 with itself" =)")));
  for (const std::string shard : {"1", "2"}) {
    std::vector<std::string> words = test;
    words.insert(words.end(), {"--shard", shard + "/2", "-o", path(shard)});
    said_by(words);
  }
  const nlohmann::json merged = run_json({"merge", path("all"), path("1"), path("2")});
  EXPECT_THAT(field_of_each(merged.at("findings"), "name"),
              ElementsAre("not-serializable", "not-serializable-2"));
  EXPECT_THAT(field_of_each(merged.at("saved_findings"), "result"), ElementsAre("fails", "fails"));
  EXPECT_THAT(said_by({"test", path("all/finding.not-serializable-2.toml")}),
              AllOf(StartsWith("RISK"), HasSubstr("POST /1")));
}

TEST_F(DirectedRuns, SLOW_AnAdvisoryLockAtTheStartOfTheTransactionFixesThatRace) {
  EXPECT_THAT(
      result(sql_app("CREATE TABLE seats (n int); CREATE FUNCTION sell() RETURNS void LANGUAGE "
                     "sql AS 'INSERT INTO seats SELECT count(*) FROM seats';",
                     "def handle(n): sql('BEGIN'); sql('SELECT pg_advisory_xact_lock(1)'); "
                     "sql('SELECT sell()'); sql('COMMIT')")),
      StartsWith("PASS"));
}

}  // namespace
}  // namespace lockstep
