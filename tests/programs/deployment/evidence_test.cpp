// A PASS of `lockstep test` could have failed, and a BUG has passed its controls.
#include <fmt/format.h>

#include "tests/programs/deployment/deployments.hpp"
#include "tests/programs/deployment/web_server.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class StatusEvidence : public Deployments {
 protected:
  /// `more` continues the load.
  std::string app(const std::string& handler, const std::string& more,
                  const std::string& variables = "") const {
    return deploy(
        "cache = \"redis\"", web_server(handler),
        variables + "ready.port = 8000\n[[load]]\npost = \"/{n}\"\ninterval = \"300ms\"\n" + more);
  }
  static std::string result(const std::string& target, const std::string& faults = "none") {
    return said_by({"test", target, "--quick", "-j1", "--findings", "none", "--faults", faults});
  }
  static std::string invariant(const std::string& query, const std::string& condition) {
    return "[[invariant]]\nredis = \"" + query + "\"\n" + condition + "\n";
  }

  const std::string counts = "def handle(n): call('INCR', 'sum')";
  const std::string races =
      "def handle(n): old = int(call('GET', 'sum') or 0); time.sleep(.05); call('SET', 'sum', old "
      "+ 1)";
  const std::string none_lost = invariant("GET sum", "at_least = \"{succeeded}\"");
};

TEST_F(StatusEvidence, ASingleSenderCannotPass) {
  EXPECT_THAT(result(app(races, "concurrency = 1\n" + none_lost), "pause"),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("no two requests"),
                    HasSubstr("Not tested pause (between commands)")));
}

TEST_F(StatusEvidence, SLOW_AViewChangesOnlyIfItsTableIsCommitted) {
  file("app/schema.sql",
       "CREATE TABLE sales (n int); CREATE TABLE log (n int); CREATE VIEW report AS SELECT n FROM "
       "sales;");
  const auto ending_with = [&](const std::string& call) {
    return result(deploy(
        R"(db = { kind = "postgres", init = "schema.sql" })",
        web_server("import psycopg2\ndb = psycopg2.connect(os.environ['DATABASE_URL'])\ndef "
                   "handle(n): db.cursor().execute('INSERT INTO sales VALUES (%s)', [n]); db." +
                   call),
        "env.DATABASE_URL = \"postgres://app@db/app\"\nready.port = 8000\n[[load]]\npost = "
        "\"/{n}\"\ninterval = \"1s\"\n[[invariant]]\nsql = \"SELECT count(*) = count(DISTINCT n) "
        "FROM report\""));
  };
  EXPECT_THAT(ending_with("commit()"), StartsWith("PASS"));
  EXPECT_THAT(
      ending_with("rollback(); db.cursor().execute('INSERT INTO log VALUES (1)'); db.commit()"),
      AllOf(StartsWith("UNKNOWN"), HasSubstr("never changed")));
}

TEST_F(StatusEvidence, AnInvariantThatIsFalseFromTheStartAccusesNobody) {
  EXPECT_THAT(result(app(counts, invariant("GET sum", "at_least = 5000"))),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("never passed")));
}

TEST_F(StatusEvidence, DamageThatAppearsDuringSettleIsFound) {
  const std::string late =
      "import threading\ndef handle(n):\n  call('RPUSH', 'sent', n)\n  if n == 3: "
      "threading.Timer(.8, call, ['RPUSH', 'sent', n]).start()";
  EXPECT_THAT(
      said_by({"run", app(late, "concurrency = 1\nrequests = 3\n" +
                                    invariant("LRANGE sent 0 -1", "each = \"at most once\""))}),
      testing::ContainsRegex("^(BUG|RISK) "));
}

TEST_F(StatusEvidence, SLOW_WorkThatIsStillQueuedIsNoDamage) {
  EXPECT_THAT(
      result(
          app("import threading\ndef handle(n): threading.Timer(.6, call, ['INCR', 'sum']).start()",
              none_lost)),
      AllOf(StartsWith("PASS"), HasSubstr("contention (checks between requests)")));
}

TEST_F(StatusEvidence, SLOW_DamageThatALaterRequestRepairsIsFound) {
  EXPECT_THAT(result(app("def handle(n): call('SET', 'live', 2 if 3 < n < 9 else 1)",
                         invariant("GET live", "at_most = 1"))),
              StartsWith("BUG"));
}

TEST_F(StatusEvidence, SLOW_AMarkerIsNoStuckLock) {
  EXPECT_THAT(result(app("def handle(n):\n  if call('SET', 'seen', n, 'NX'): call('INCR', "
                         "'welcomes')\n  call('INCR', 'sum')",
                         none_lost),
                     "client-crash"),
              AllOf(StartsWith("PASS"), Not(HasSubstr("Inferred"))));
}

TEST_F(StatusEvidence, SLOW_AKeyThatALaterRequestClearsIsNoLock) {
  const std::string debounces = counts + R"py(; debounce(n)
def debounce(n):
  if call('SET', 'pending', 1, 'NX', 'EX', 2): call('RPUSH', 'jobs', n)
  if n % 3 == 0 and call('LPOP', 'jobs'): call('DEL', 'pending'))py";
  EXPECT_THAT(result(app(debounces, none_lost)),
              AllOf(StartsWith("PASS"), HasSubstr("pending as a lock")));
}

TEST_F(StatusEvidence, SLOW_ACommandThatReadsNothingCannotPass) {
  EXPECT_THAT(result(app(races, "[[invariant]]\ncommand = \"true\"")), StartsWith("UNKNOWN"));
}

TEST_F(StatusEvidence, SLOW_RequestsThatWaitForAForgottenLockAreABug) {
  const std::string forgets =
      "def handle(n):\n  while not call('SET', 'lock', n, 'NX'): time.sleep(.5)\n  call('INCR', "
      "'sum')\n  if n != 4: call('DEL', 'lock')";
  EXPECT_THAT(result(app(forgets, none_lost)), StartsWith("BUG"));
}

TEST_F(StatusEvidence, SLOW_AWaiterThatProceedsAfterItsTimeoutIsABugWhileTheLeaseLasts) {
  const std::string impatient = R"py(
def handle(n):
  for _ in range(25):
    if call('SET', 'lock', n, 'NX', 'EX', 10): break
    time.sleep(.2)
  call('SET', 'sum', int(call('GET', 'sum') or 0) + 1)
  call('EVAL', "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end",
       1, 'lock', n))py";
  EXPECT_THAT(result(app(impatient, none_lost), "pause"), StartsWith("BUG"));
}

TEST_F(StatusEvidence, SLOW_WorkThatStaysUndoneLongAfterAPauseIsABug) {
  const std::string stops = R"py(
def handle(n):
  began = time.monotonic()
  if not call('GET', 'stopped'): call('SADD', 'done', n); call('SET', 'alive', 1, 'EX', 60)
  if time.monotonic() - began > 5: call('SET', 'stopped', 1))py";
  EXPECT_THAT(result(app(stops, invariant("SMEMBERS done", "each = \"at least once\"")), "pause"),
              StartsWith("BUG"));
}

TEST_F(StatusEvidence, SLOW_ARetryThatIsWrongOnlyAfterTwoFailuresIsFound) {
  const std::string retries = R"py(
def handle(n):
  for attempt in range(3):
    try: return call('SADD', 'done', n if attempt < 2 else -n) and 200
    except OSError: pass)py";
  EXPECT_THAT(result(app(retries, invariant("SCARD done", "at_most = \"{succeeded} + {unknown}\"")),
                     "connection-reset"),
              StartsWith("BUG"));
}

TEST_F(StatusEvidence, SLOW_AValueThatEqualsASecretIsCheckedAsItIs) {
  EXPECT_THAT(result(app("def handle(n): call('SET', 'quota', 1234567890)",
                         invariant("GET quota", "equals = 1234567890"),
                         "env.MAX_TOKENS = \"1234567890\"\n")),
              StartsWith("PASS"));
}

TEST_F(StatusEvidence, SLOW_AKeyIsNamedAndItsFindingCopiesNothingFromTheProject) {
  const std::string project =
      app("def handle(n): call('SET', 'tickets:sold', 1)",
          invariant("GET tickets:sold", "at_least = \"{succeeded}\""),
          "env = { COUNTER_KEY = \"tickets:sold\", UNSUSPECTED = \"HUSH\" }\n");
  EXPECT_THAT(said_by({"test", project, "--quick", "--findings", path("app/found")}),
              AllOf(StartsWith("BUG"), HasSubstr("GET tickets:sold is 1")));
  EXPECT_THAT(
      content(path("app/found/data-damage/scenario.toml")),
      AllOf(HasSubstr("lockstep.toml"), Not(HasSubstr("[definition")), Not(HasSubstr("HUSH"))));
  EXPECT_THAT(said_by({"test", path("app/found/data-damage")}), StartsWith("BUG"));
}

TEST_F(StatusEvidence, APowerLossEmptiesAServerThatDoesNotSync) {
  EXPECT_THAT(result("redis-setpx", "server-restart,power-loss"),
              AllOf(StartsWith("RISK"), HasSubstr("state-loss")));
}

TEST_F(StatusEvidence, SLOW_TheNameOfALockWinsOverItsOutputDirectory) {
  const std::string command =
      fmt::format("cd '{}' && '{}' test redlock --quick --faults pause -o redlock >said", path(""),
                  LOCKSTEP_PROGRAM);
  for (int i = 0; i < 2; ++i) {
    EXPECT_NE(std::system(command.c_str()), -1);
    EXPECT_THAT(content(path("said")), StartsWith("RISK  redlock: "));
  }
}

TEST_F(StatusEvidence, SLOW_FindingsThatAreTheInputSurviveInTheOutputDirectory) {
  said_by({"test", "redlock", "--quick", "--faults", "pause,partition", "-o", path("out")});
  const std::string finding = content(path("out/finding.pause.toml"));
  ASSERT_THAT(finding, HasSubstr("redlock"));
  said_by({"test", path("out"), "-o", path("out")});
  said_by({"run", path("out/finding.pause.toml"), "-o", path("out")});
  EXPECT_EQ(content(path("out/finding.pause.toml")), finding);
}

}  // namespace
}  // namespace lockstep
