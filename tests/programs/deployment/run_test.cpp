// Whole applications on the real Redis and PostgreSQL.
#include <fmt/core.h>

#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::string redis = "cache = \"redis\"";
const std::string postgres = R"(db = { kind = "postgres", init = "schema.sql" })";

/// A web server with a minimal Redis client. Each request calls `handle(number)`.
std::string server_with(const std::string& handler) {
  return R"(
import os, socket, time
def call(*words):
    with socket.create_connection(("localhost", 6379)) as wire:
        wire.sendall(b"*%d\r\n" % len(words) + b"".join(
            b"$%d\r\n%s\r\n" % (len(str(word)), str(word).encode()) for word in words))
        return wire.recv(999).split()[-1].decode().lstrip(":+").replace("$-1", "")
def acquire(key="lock", ms=4000):
    while not call("SET", key, os.urandom(4).hex(), "NX", "PX", ms): time.sleep(0.05)
def locked(work, ms=4000):
    token = os.urandom(4).hex()
    while not call("SET", "lock", token, "NX", "PX", ms): time.sleep(0.05)
    work()
    call("EVAL", "if redis.call('get', KEYS[1]) == ARGV[1] then "
         "return redis.call('del', KEYS[1]) end return 0", 1, "lock", token)
def add():
    count = int(call("GET", "count") or 0)
    time.sleep(0.2)
    call("SET", "count", count + 1)
)" + handler +
         R"(
listener = socket.create_server(("127.0.0.1", 8000))
while True:
    with listener.accept()[0] as client:
        number = client.recv(999).split()[1][1:].decode()
        try: status = handle(number) or 200
        except Exception: status = 500
        try: client.sendall(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % status)
        except OSError: pass
)";
}

const std::string load = "ready = { port = 8000 }\n[[load]]\npost = \"/{n}\"\n";
const std::string counted = load + R"([[invariant]]
name = "all are counted"
redis = "GET count"
at_least = "{succeeded}"
at_most = "{succeeded} + {unknown}"
)";

TEST_F(Deployments, SLOW_ACorrectLockIsInferredAndIsOnlyARisk) {
  const std::string app = deploy(redis, server_with("def handle(n): locked(add)"), counted);
  EXPECT_THAT(said_by({"run", app}),
              AllOf(StartsWith("PASS"), HasSubstr("lock on cache-1 (SET NX, lease 4 s)"),
                    HasSubstr("0 failed, 0 unknown")));
  EXPECT_THAT(tested(app), AllOf(StartsWith("RISK"), HasSubstr("4 s lease on lock expired")));
}

TEST_F(Deployments, SLOW_EachGapInTheLockingIsABugWithItsOwnCause) {
  for (const auto& [handler, cause] :
       {std::pair("def handle(n): add()", "Neither held a lock"),
        std::pair("def handle(n): k = socket.gethostname(); acquire(k); add(); call('DEL', k)",
                  "different locks"),
        std::pair("def handle(n): acquire(); c = int(call('GET', 'count') or 0); call('DEL', "
                  "'lock'); time.sleep(0.2); call('SET', 'count', c + 1)",
                  "released lock before its write")}) {
    EXPECT_THAT(tested(deploy(redis, server_with(handler), counted)),
                AllOf(StartsWith("BUG "), HasSubstr("\"all are counted\" failed: GET count is"),
                      HasSubstr(cause)));
  }
}

TEST_F(Deployments, SLOW_TheCauseIsTheRaceThatFirstBrokeTheInvariant) {
  // Each pair of requests races for the quota, but only the last pair can exceed it.
  const std::string app =
      deploy(redis, server_with(R"(
def handle(n):
    if int(call("GET", "used") or 0) >= 9: return 429
    time.sleep(0.2)
    call("INCR", "used"))"),
             load + "[[invariant]]\nname = \"quota\"\nredis = \"GET used\"\nat_most = 9\n");
  const nlohmann::json finding = run_json({"test", app, "--runs", "1"}).at("findings").at(0);
  EXPECT_EQ(finding.at("anomaly"), "check-then-act");
  EXPECT_THAT(field_of_each(finding.at("evidence"), "text"), testing::Contains("INCR used -> 10"));
}

TEST_F(Deployments, AFaultOfAProgramWithoutLocksIsNotCalledUseless) {
  const std::string app =
      deploy(redis, server_with("def handle(n): call('INCR', 'count')"), counted);
  EXPECT_THAT(said_by({"run", app, "--faults", "pause", "--fault-every", "1s"}),
              testing::AllOf(testing::StartsWith("PASS"), Not(HasSubstr("tested nothing"))));
}

TEST_F(Deployments, SLOW_TheFixedProgramPassesTheSavedRun) {
  const std::string app = deploy(redis, server_with("def handle(n): add()"), counted);
  said_by({"test", app, "--runs", "1", "-o", path("out")});
  EXPECT_THAT(said_by({"run", path("out/finding.data-damage.toml")}),
              testing::ContainsRegex("^(BUG|RISK) "));
  deploy(redis, server_with("def handle(n): locked(add)"), counted);
  EXPECT_THAT(said_by({"run", path("out/finding.data-damage.toml")}), StartsWith("PASS"));
}

TEST_F(Deployments, SLOW_AFindingsPageHasItsStatusAndALaneForEachRequest) {
  const std::string app = deploy(redis, server_with("def handle(n): add()"), counted);
  said_by({"test", app, "--runs", "1", "-o", path("out")});
  for (const char* page : {"out/finding.data-damage.html", "out/index.html"}) {
    EXPECT_THAT(content(path(page)),
                AllOf(HasSubstr(">BUG<"), HasSubstr(">app-1</b>"), HasSubstr(">app-2</b>"),
                      HasSubstr("<code>GET count</code>"), HasSubstr(">update lost<")));
  }
  EXPECT_THAT(content(path("out/index.html")), HasSubstr("<h1>app</h1>"));
}

TEST_F(Deployments, SLOW_AReleaseWithoutACheckOfTheOwnerIsABugAsItIsForAModel) {
  const std::string app =
      deploy(redis, server_with("def handle(n): acquire(); add(); call('DEL', 'lock')"), counted);
  EXPECT_EQ(run_json({"test", app, "--quick", "--faults", "pause"}).at("findings").at(0).at("id"),
            "foreign-release");
}

TEST_F(Deployments, SLOW_ALeaseShorterThanTheWorkIsABugBecauseItNeedsNoFault) {
  const std::string app = deploy(redis, server_with("def handle(n): locked(add, ms=100)"), counted);
  EXPECT_THAT(tested(app),
              AllOf(StartsWith("BUG"), HasSubstr("without any fault"), HasSubstr("100 ms lease")));
}

TEST_F(Deployments, SLOW_ACrashBetweenSetnxAndExpireIsADeadlock) {
  const std::string app = deploy(redis, server_with(R"(
while True:
    while call("SETNX", "lock", 1) != "1": time.sleep(0.5)
    call("EXPIRE", "lock", 2); time.sleep(0.2); call("DEL", "lock"); time.sleep(0.3))"),
                                 "");
  EXPECT_THAT(tested(app), AllOf(StartsWith("BUG"), HasSubstr("without an expiry")));
}

TEST_F(Deployments, SLOW_AReplicaThatNeverRecoversIsABug) {
  const std::string app = deploy(redis, server_with(R"py(
sha = call("SCRIPT", "LOAD", "return redis.call('incr', KEYS[1])")
def handle(n):
    time.sleep(0.5)
    return 200 if call("EVALSHA", sha, 1, "count").isdigit() else 500)py"),
                                 counted);
  EXPECT_THAT(tested(app),
              AllOf(StartsWith("BUG"), HasSubstr("did not recover"), HasSubstr("NOSCRIPT")));
}

TEST_F(Deployments, SLOW_JobsAreCountedAgainstTheRequestsThatSucceeded) {
  const std::string once =
      load + "[[invariant]]\nredis = \"LRANGE done 0 -1\"\neach = \"exactly once\"\n";
  for (const auto& [times, result] :
       {std::pair("1", "PASS"), std::pair("2 if n == '3' else 1", "3 occurs 2 times"),
        std::pair("0 if n == '3' else 1", "never occurred: 3 ")}) {
    const std::string handler =
        fmt::format("def handle(n):\n  for _ in range({}): call('RPUSH', 'done', n)", times);
    EXPECT_THAT(said_by({"run", deploy(redis, server_with(handler), once)}), HasSubstr(result));
  }
}

TEST_F(Deployments, SLOW_AnInvariantCanFailDuringTheRunAndHoldAtItsEnd) {
  const std::string code =
      server_with("call('SET', 'ok', 0); time.sleep(1); call('SET', 'ok', 1); exit()");
  const std::string invariant = "[[invariant]]\nredis = \"GET ok\"\n";
  EXPECT_THAT(said_by({"run", deploy(redis, code, invariant)}), StartsWith("PASS"));
  EXPECT_THAT(said_by({"run", deploy(redis, code, invariant + "every = \"200ms\"\n")}),
              testing::ContainsRegex("^(BUG|RISK) "));
}

TEST_F(Deployments, SLOW_AFaultMayHitTheOnlyRequestThatCanSucceed) {
  const auto tested_with_status = [this](const std::string& status) {
    const std::string app = deploy(redis,
                                   server_with("def handle(n): return " + status +
                                               " if call('SADD', 'sold', 1) == '1' else 409"),
                                   load + "[[invariant]]\nredis = \"SCARD sold\"\nat_most = 1\n");
    return said_by({"test", app, "--faults", "connection-reset", "--quick"});
  };
  EXPECT_THAT(tested_with_status("201"), StartsWith("PASS"));
  EXPECT_THAT(tested_with_status("500"), StartsWith("UNKNOWN"));
}

TEST_F(Deployments, SLOW_WhatWasNotObservedIsNeverAPass) {
  EXPECT_THAT(said_by({"run", deploy(redis, server_with("def handle(n): return 404"), counted)}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("no request of the load succeeded")));
  EXPECT_THAT(tested(deploy(redis, server_with("def handle(n): add()"),
                            load + "[[invariant]]\nredis = \"GTE count\"\n")),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("unknown command")));
  EXPECT_THAT(tested(deploy(redis, "import flsak", counted)),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("app cannot start"),
                    HasSubstr("No module named 'flsak'")));
  EXPECT_THAT(tested(deploy(redis, "import time; time.sleep(999)", counted)),
              HasSubstr("did not listen on TCP port 8000"));
}

TEST_F(Deployments, SLOW_ASavedFailureReplaysAfterTheApplicationHasMoved) {
  const std::string app = deploy(redis, server_with("def handle(n): add()"), counted);
  ASSERT_EQ(lockstep_with({"run", app, "-o", path("app/out")}).code, ExitCode::violation);
  EXPECT_THAT(content(path("app/out/timeline.html")),
              AllOf(HasSubstr("POST /1"), HasSubstr("SET count 1")));
  std::filesystem::rename(path("app"), path("new"));
  EXPECT_THAT(said_by({"replay", path("new/out")}), HasSubstr("SET count"));
}

TEST_F(Deployments, SLOW_ACampaignOpensWithItsSettingsEvenIfTheApplicationIsGone) {
  const std::string app = deploy(redis, server_with("def handle(n): add()"), counted);
  lockstep_with({"sweep", app, "--runs", "2", "--faults", "none", "--no-shrink", "--campaign",
                 path("a.sqlite")});
  std::filesystem::remove_all(path("app"));
  const nlohmann::json campaign = run_json({"campaign", path("a.sqlite"), "-o", path("out")});
  EXPECT_EQ(campaign.at("runs"), 2);
  EXPECT_EQ(campaign.at("failures").at(0).at("property"), "invariants");
  EXPECT_THAT(content(path("out/failure.1.toml")), HasSubstr("all are counted"));
}

TEST_F(Deployments, SLOW_LogPatternsGiveTheHoldsOfAnEncryptedConnection) {
  const std::string make = fmt::format(
      "cd '{}' && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem "
      "-out cert.pem 2>/dev/null",
      path("app"));
  ASSERT_EQ(std::system(make.c_str()), 0);
  const std::string app =
      deploy(R"(cache = { kind = "redis", tls = { cert = "cert.pem", key = "key.pem" } })", R"(
import os, redis
store = redis.from_url(os.environ["URL"], ssl_ca_certs="cert.pem")
with store.lock("job"):
    print("got job"); store.incr("count"); print("done with job")
)",
             R"(env.URL = "rediss://:secret@localhost:6380/2"
[holds]
lines = ["take: got {key}", "release: done with {key}"]
[[invariant]]
redis = "GET count"
equals = 2
)");
  EXPECT_THAT(said_by({"run", app}), AllOf(StartsWith("PASS"), HasSubstr("2 acquisitions")));
}

TEST_F(Deployments, SLOW_PostgresLocksAreInferredAndAChangedSchemaIsPreparedAgain) {
  const std::string app = deploy(postgres, R"py(
import psycopg2, time
db = psycopg2.connect("host=db user=postgres")
sql = db.cursor()
for lock in ["SELECT pg_advisory_xact_lock(7)", "SELECT n FROM t WHERE id = 1 FOR UPDATE"]:
    sql.execute(lock); time.sleep(0.5); sql.execute("UPDATE t SET n = n + 1"); db.commit()
)py",
                                 "[[invariant]]\nsql = \"SELECT n = 4 FROM t\"\n");
  file("app/schema.sql", "CREATE TABLE t AS SELECT 1 AS id, 0 AS n;");
  EXPECT_THAT(said_by({"run", app}), AllOf(StartsWith("PASS"), HasSubstr("advisory lock 7 on db-1"),
                                           HasSubstr("t WHERE id = 1 on db-1")));
  file("app/schema.sql", "CREATE TABEL t;");
  EXPECT_THAT(said_by({"run", app}), AllOf(StartsWith("UNKNOWN"), HasSubstr("schema.sql"),
                                           HasSubstr("TABEL"), Not(HasSubstr("PASS"))));
}

TEST_F(Deployments, ASecondServiceOptionAddsAService) {
  const std::string script = file(
      "app/both.sh",
      R"(redis-cli -h redis SET job 1 NX && redis-cli -h sleep PING; echo '{"holds": "job"}')");
  EXPECT_THAT(
      said_by({"run", script, "-c", "1", "--service", "redis", "--service", "sleep 999", "-v"}),
      StartsWith("PASS"));
}

}  // namespace
}  // namespace lockstep
