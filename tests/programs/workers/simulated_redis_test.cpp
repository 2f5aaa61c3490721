// A real program on the simulated Redis gets the result that it gets on a real one, or UNKNOWN.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

/// Shell scripts that use redis-cli, which comes with redis-server.
class ProgramsOnRedis : public Workers {
 protected:
  Outcome run_on(const std::string& service, const std::string& script) {
    scenario.programs.services = {service};
    return run_script(R"sh(
r() { redis-cli -h redis "$@"; }
acquire() { until [ "$(r "$@" SET job "$LOCKSTEP_NODE" NX PX 3000)" = OK ]; do sleep 0.5; done; }
holds() { echo '{"holds": "job"}'; }
releases() { echo '{"releases": "job"}'; }
sleep 1
)sh" + script);
  }

  static Status exclusion(const Outcome& outcome) {
    EXPECT_EQ(outcome.gave_up, "");
    return verdict(outcome, "belief-exclusion").status;
  }
};

TEST_F(ProgramsOnRedis, AnUnsupportedCommandEndsTheRunAndTheSuggestedServiceRunsIt) {
  const std::string script = "acquire; holds; r PFADD visitors me; releases; r DEL job";
  scenario.clients = 1;  // Which of two clients comes first depends on the host's programs.
  const Outcome outcome = run_on("redis", script);
  expect_golden("programs/unsupported_redis_command", outcome.gave_up + "\n");
  for (const Verdict& each : outcome.verdicts) EXPECT_EQ(each.status, Status::unknown);

  const std::string service = "redis-server --protected-mode no";
  EXPECT_THAT(outcome.gave_up, HasSubstr("--service '" + service + "'"));
  scenario.clients = 2;
  EXPECT_EQ(exclusion(run_on(service, script)), Status::holds);
}

TEST_F(ProgramsOnRedis, TheDefaultPortOfLocalhostLeadsToTheSimulatedRedis) {
  scenario.clients = 1;
  const Outcome outcome = run_on("redis", R"sh(
for host in localhost 127.0.0.1 ::1; do redis-cli -h $host INCR n; done
redis-cli -p 6380 INCR n
[ "$(r GET n)" = 3 ] && holds && releases)sh");
  EXPECT_EQ(outcome.record.beliefs.size(), 1u);
}

TEST_F(ProgramsOnRedis, AScriptCannotCatchAnUnsupportedCommand) {
  scenario.clients = 1;
  const Outcome outcome =
      run_on("redis", R"sh(holds; r EVAL "redis.pcall('sort', 'k')" 0; releases)sh");
  expect_golden("programs/unsupported_redis_command_in_script", outcome.gave_up + "\n");
}

TEST_F(ProgramsOnRedis, ACommandThatRedisDoesNotKnowEitherIsAnOrdinaryError) {
  const Outcome outcome = run_on("redis", R"(
r CLIENT SETINFO LIB-NAME mine | grep -q 'unknown subcommand' || exit 0
acquire; holds; releases; r DEL job)");
  EXPECT_EQ(exclusion(outcome), Status::holds);
}

TEST_F(ProgramsOnRedis, ALockThatIsStolenByRenameFails) {
  const Outcome outcome = run_on("redis", R"(
[ "$LOCKSTEP_NODE" = client-1 ] || { sleep 0.5; r RENAME job stolen; }
acquire; holds; sleep 2; releases)");
  EXPECT_EQ(exclusion(outcome), Status::violated);
}

TEST_F(ProgramsOnRedis, ALockThatIsRenewedByAScriptWithCjsonPasses) {
  const Outcome outcome = run_on("redis", R"sh(
acquire; holds
for second in 1 2 3 4 5; do
  sleep 1
  r EVAL "return redis.call('pexpire', KEYS[1], cjson.decode(ARGV[1]).ttl)" 1 job '{"ttl": 3000}'
done
releases; r DEL job)sh");
  EXPECT_EQ(exclusion(outcome), Status::holds);
}

TEST_F(ProgramsOnRedis, ALockWorksBehindAPasswordInAnotherDatabase) {
  const Outcome outcome = run_on("redis", R"(
r CONFIG SET requirepass secret
r PING | grep -q NOAUTH || exit 0
export REDISCLI_AUTH=secret
acquire -n 2; holds; sleep 1; releases; r -n 2 DEL job)");
  EXPECT_EQ(exclusion(outcome), Status::holds);
}

TEST_F(ProgramsOnRedis, ClientsInDifferentDatabasesDoNotExcludeEachOther) {
  const Outcome outcome =
      run_on("redis", R"(acquire -n "${LOCKSTEP_NODE#client-}"; holds; sleep 2; releases)");
  EXPECT_EQ(exclusion(outcome), Status::violated);
}

}  // namespace
}  // namespace lockstep
