// `lockstep test` on applications whose bugs need one fault at one point.
#include "tests/programs/deployment/deployments.hpp"
#include "tests/programs/deployment/web_server.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

const std::string durable_redis =
    R"(cache = { kind = "redis", args = ["--appendonly", "yes", "--appendfsync", "always"] })";
const std::string with_schema = R"(db = { kind = "postgres", init = "schema.sql" })";
const std::string posts =
    "ready = { port = 8000 }\n[[load]]\npost = \"/{n}\"\ninterval = \"300ms\"\n";

const std::string quota = posts + "[[invariant]]\nredis = \"LLEN sent\"\nat_most = 5\n";
const std::string safe_quota =
    "def handle(n):\n  if int(call('INCR', 'used')) <= 5: call('RPUSH', 'sent', n)";

class Points : public Deployments {
 protected:
  nlohmann::json test(const std::string& app) const {
    return run_json({"test", app, "--runs", "1", "-o", path("out")});
  }
  static std::vector<std::string> ids_in(const nlohmann::json& result) {
    return field_of_each(result.at("findings"), "id");
  }
};

TEST_F(Points, SLOW_APassCoversEveryPointAndTwoMergedShardsGiveTheSameCoverage) {
  const std::string app = deploy(durable_redis, web_server(safe_quota), quota);
  const nlohmann::json whole = run_json({"test", app});
  EXPECT_EQ(whole.at("status"), "pass") << whole.dump(2);
  EXPECT_EQ(whole.at("coverage").at("covered_points"), 2);
  EXPECT_EQ(whole.at("coverage").at("made_trials"), whole.at("coverage").at("trials"));
  for (const char* shard : {"1/2", "2/2"})
    lockstep_with({"test", app, "--shard", shard, "-o", path("{shard}")});
  const nlohmann::json merged = run_json({"merge", path("all"), path("2-of-2"), path("1-of-2")});
  EXPECT_EQ(merged.at("status"), "pass");
  // Each shard records the requests itself, so together they make more experiments.
  const nlohmann::json differences = nlohmann::json::diff(whole["coverage"], merged["coverage"]);
  EXPECT_THAT(field_of_each(differences, "path"), testing::Each("/experiments"));
  EXPECT_EQ(lockstep_with({"merge", path("half"), path("1-of-2")}).code, ExitCode::undecided);
}

TEST_F(Points, SLOW_ASavedFaultNamesItsPointAndHitsAfterTheTimingHasChanged) {
  const std::string handler = "def handle(n): call('INCR', 'debits'); call('INCR', 'credits')";
  const std::string balanced =
      posts + "[[invariant]]\nredis = \"GET debits\"\nequals = { redis = \"GET credits\" }\n";
  EXPECT_THAT(ids_in(test(deploy(durable_redis, web_server(handler), balanced))),
              ElementsAre("data-damage"));
  const std::string saved = path("out/finding.data-damage.toml");
  EXPECT_EQ(count_occurrences(content(saved), "[[faults]]"), 1U);
  EXPECT_THAT(content(saved),
              HasSubstr(R"(point = { program = "app", sends = "INCR credits", to = "cache-1" })"));
  file("app/main.py", "import time; time.sleep(0.7)" + web_server(handler));
  EXPECT_EQ(lockstep_with({"run", saved}).code, ExitCode::violation);
}

TEST_F(Points, SLOW_AnApplicationThatStartsAfterItsDurationStillGetsFaults) {
  const std::string handler =
      "time.sleep(5)\ndef handle(n): call('INCR', 'debits'); call('INCR', 'credits')";
  const std::string balanced =
      posts + "[[invariant]]\nredis = \"GET debits\"\nequals = { redis = \"GET credits\" }\n";
  EXPECT_THAT(ids_in(test(deploy(durable_redis, web_server(handler), balanced))),
              ElementsAre("data-damage"));
}

TEST_F(Points, AnApplicationThatChangesNothingIsUnknownWithItsError) {
  const std::string handler = "call('SET', 'a', 1, 'NO')\ndef handle(n): pass";
  const nlohmann::json result = test(
      deploy(durable_redis, web_server(handler), posts + "[[invariant]]\ncommand = \"true\"\n"));
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(result.at("remedy").get<std::string>(),
              AllOf(HasSubstr("changed no data"), HasSubstr("syntax error")));
}

TEST_F(Points, ABudgetEndsARunThatWouldTakeHours) {
  const std::string app = deploy(durable_redis, web_server(safe_quota), quota);
  const nlohmann::json result = run_json({"test", app, "--duration", "1000h", "--budget", "1s"});
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_EQ(result.at("cut_short"), true);
}

TEST_F(Points, SLOW_ACallThatIsRepeatedAfterAnErrorHasItsEffectTwice) {
  file("app/gateway.py", web_server("def handle(n): call('RPUSH', 'charges', n)"));
  const std::string app = deploy(
      durable_redis +
          "\ngateway = { command = \"/usr/bin/python3 gateway.py\", ready = { port = 8000 } }",
      web_server(R"(
def charge(n):
    with socket.create_connection(("gateway", 8000)) as wire:
        wire.sendall(b"POST /%d HTTP/1.1\r\nContent-Length: 0\r\n\r\n" % n)
        return wire.recv(999).split()[1]
def handle(n):
    if charge(n) != b"200": charge(n))"),
      posts +
          "to = \"app\"\n[[invariant]]\nredis = \"LRANGE charges 0 -1\"\neach = \"at most "
          "once\"\n");
  EXPECT_THAT(ids_in(test(app)), ElementsAre("data-damage"));
  EXPECT_THAT(content(path("out/finding.data-damage.toml")), HasSubstr("http-error"));
}

TEST_F(Points, SLOW_AFailedStatementHasNoEffectAndAbortsItsTransactionInPostgres) {
  file("app/schema.sql", "CREATE TABLE seen (code text);");
  const std::string app = deploy(with_schema, R"py(
import psycopg2
db = psycopg2.connect("host=db user=postgres")
sql, codes = db.cursor(), []
for statement in ["INSERT INTO seen VALUES ('first')", "SELECT 1"]:
    try: sql.execute(statement)
    except psycopg2.Error as error: codes.append(error.pgcode)
db.rollback()
if codes: sql.execute("INSERT INTO seen VALUES (%s)", [" ".join(codes)]); db.commit()
)py",
                                 "[[invariant]]\nsql = \"SELECT string_agg(code, ',') FROM "
                                 "seen\"\nequals = \"40P01 25P02\"\n");
  lockstep_with({"run", app, "-o", path("calm")});
  const std::string scenario =
      content(path("calm/scenario.toml")) +
      "\n[[faults]]\nkind = \"sql-error\"\ntargets = [\"self\"]\n"
      "step = \"point: app sends INSERT INTO SEEN VALUES ( ? ) to db-1\"\n";
  EXPECT_THAT(said_by({"run", file("app/fault.toml", scenario)}), StartsWith("PASS"));
}

TEST_F(Points, SLOW_ARequestThatFailsWithADatabaseDeadlockIsABugUnlessItIsHandled) {
  file("app/schema.sql", "CREATE TABLE t AS SELECT generate_series(0, 1) AS id, 0 AS n;");
  const std::string code = web_server(R"py(
import psycopg2, contextlib
def handle(n):
    with contextlib.closing(psycopg2.connect("host=db user=postgres")) as db:
        try:
            for row in (n % 2, 1 - n % 2):
                db.cursor().execute("UPDATE t SET n = n + 1 WHERE id = %s", [row]); time.sleep(0.3)
        except psycopg2.errors.DeadlockDetected: return int(os.environ["STATUS"])
        db.commit())py");
  const std::string app =
      deploy(with_schema, code, posts + "[[invariant]]\nsql = \"SELECT min(n) = max(n) FROM t\"\n");
  EXPECT_THAT(said_by({"run", app, "-d", "8s", "--set", "env=STATUS=500"}),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("database deadlock")));
  EXPECT_THAT(said_by({"run", app, "-d", "8s", "--set", "env=STATUS=409"}), StartsWith("PASS"));
}

}  // namespace
}  // namespace lockstep
