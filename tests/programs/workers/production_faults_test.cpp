// The faults sigterm, connection-reset, redis-error and release-race, with real programs.
#include <gmock/gmock.h>

#include "tests/programs/workers/faulty_program.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::StartsWith;

class ProgramUnderFault : public FaultyProgram {
 protected:
  /// The replies to commands that are sent on one connection while Redis has the error.
  std::vector<std::string> replies_under(const std::string& error, const std::string& commands) {
    Fault fault = at_grant("redis-error", "redis-1");
    fault.detail = error;
    return lines_of(fault, R"(
wire = connect()
sha = call(wire, "SCRIPT LOAD 'return 1'").split()[-1]
say("holds")
for line in [)" + commands + R"(]:
    log(call(wire, line))
)");
  }
};

TEST_F(ProgramUnderFault, AProgramThatHandlesSigtermFinishesItsWorkAndIsRestarted) {
  const std::vector<std::string> lines = lines_of(at_grant("sigterm"), R"(
signal.signal(signal.SIGTERM, lambda *_: log("signal"))
say("holds")
time.sleep(2)
say("releases")
log("done")
)");
  EXPECT_THAT(lines, ElementsAre("signal", "done", "done"));
  EXPECT_EQ(outcome.record.beliefs.at(0).end, BeliefEnd::released);
}

TEST_F(ProgramUnderFault, AProgramWithoutAHandlerDiesOfSigtermAtOnce) {
  const std::string script = "say('holds'); time.sleep(2); say('releases'); log('done')";
  EXPECT_THAT(lines_of(at_grant("sigterm"), script), ElementsAre("done"));
  const Belief& first = outcome.record.beliefs.at(0);
  EXPECT_EQ(first.end, BeliefEnd::crashed);
  EXPECT_LT(first.to - first.from, 1ms);
}

TEST_F(ProgramUnderFault, AHoldEndsWithTheReleaseThatAFinallyBlockSendsBeforeTheExit) {
  lines_of(at_grant("sigterm"), R"(
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
call(connect(), "SET job me NX")
try:
    say("holds")
    time.sleep(2)
    say("releases")
finally:
    call(connect(), "DEL job")
    time.sleep(0.2)
)");
  const Belief& first = outcome.record.beliefs.at(0);
  EXPECT_LT(first.to - first.from, 100ms);
}

TEST_F(ProgramUnderFault, AProgramThatIgnoresSigtermIsKilledAfterTheGracePeriod) {
  Fault fault = at_grant("sigterm");
  fault.amount = Duration(3s).count();
  lines_of(fault, "signal.signal(signal.SIGTERM, signal.SIG_IGN); say('holds'); time.sleep(5)");
  EXPECT_EQ(outcome.record.beliefs.at(0).to, outcome.record.faults.at(0).from + 3s);
  EXPECT_EQ(outcome.record.beliefs.size(), 2u);
}

TEST_F(ProgramUnderFault, ACommandTakesEffectAlthoughItsConnectionIsReset) {
  EXPECT_THAT(lines_of(at_grant("connection-reset"), R"(
say("holds")
try:
    call(connect(), "INCR n")
except ConnectionResetError:
    log("reset")
log(call(connect(), "INCR n"))
)"),
              ElementsAre("reset", ":2"));
}

TEST_F(ProgramUnderFault, AnOrderlyCloseEndsTheStreamAfterTheCommandTookEffect) {
  Fault close = at_grant("connection-reset");
  close.detail = "close";
  EXPECT_THAT(lines_of(close, R"(
say("holds")
log(repr(call(connect(), "INCR n")))
log(call(connect(), "INCR n"))
)"),
              ElementsAre("''", ":2"));
}

TEST_F(ProgramUnderFault, NoscriptFlushesTheScriptCacheOnce) {
  EXPECT_THAT(
      replies_under("NOSCRIPT", R"(f"EVALSHA {sha} 0", "EVAL 'return 1' 0", f"EVALSHA {sha} 0")"),
      ElementsAre("-NOSCRIPT No matching script. Please use EVAL.", ":1", ":1"));
}

TEST_F(ProgramUnderFault, ARestartedRedisHasForgottenItsScripts) {
  Fault crash = at_grant("crash", "redis-1");
  crash.lasts = 100ms;
  EXPECT_THAT(lines_of(crash, R"(
sha = call(connect(), "SCRIPT LOAD 'return 1'").split()[-1]
say("holds")
time.sleep(1)
log(call(connect(), f"EVALSHA {sha} 0"))
)"),
              ElementsAre(StartsWith("-NOSCRIPT")));
}

TEST_F(ProgramUnderFault, ReadonlyRefusesWritesEvenInScripts) {
  const std::string error = "-READONLY You can't write against a read only replica.";
  EXPECT_THAT(
      replies_under("READONLY", R"x("GET a", "DEL a", "EVAL \"redis.call('DEL','a')\" 0")x"),
      ElementsAre("$-1", error, StartsWith(error)));
}

TEST_F(ProgramUnderFault, OomRefusesOnlyWhatNeedsMemory) {
  const std::string error = "-OOM command not allowed when used memory > 'maxmemory'.";
  EXPECT_THAT(replies_under("OOM", R"x("DEL a", "SET a 1", "EVAL \"redis.call('SET','a',1)\" 0",
                                       "MULTI", "GET a", "EXEC")x"),
              ElementsAre(":0", error, StartsWith(error), "+OK", error, StartsWith("-EXECABORT")));
}

TEST_F(ProgramUnderFault, LoadingRefusesEverythingThatNeedsData) {
  const std::string error = "-LOADING Redis is loading the dataset in memory";
  EXPECT_THAT(replies_under("LOADING", R"("PING", "SELECT 0", "MULTI", "GET a", "EXEC")"),
              ElementsAre(error, "+OK", "+OK", error, StartsWith("-EXECABORT")));
}

TEST_F(ProgramUnderFault, AReleaseIsMovedIntoTheNextRenewal) {
  EXPECT_THAT(lines_of(at_grant("release-race"), R"(
def renew():
    wire = connect()
    time.sleep(8)
    log("renewal sent")
    call(wire, "PEXPIRE job 10000")
    log("renewal answered")
threading.Thread(target=renew).start()
say("holds")
put(get() + 1)
log("release")
)"),
              ElementsAre("renewal sent", "release", "renewal answered"));
}

TEST_F(ProgramUnderFault, FaultsOfALockServerAreRejectedWithoutOne) {
  for (const char* kind : {"redis-error", "release-race"}) {
    EXPECT_NE(harmless_to(scenario, kind), "") << kind;
  }
  scenario.programs.services = {"redis-server --port 6379"};
  EXPECT_NE(harmless_to(scenario, "redis-error"), "");
  EXPECT_EQ(harmless_to(scenario, "release-race"), "");
}

}  // namespace
}  // namespace lockstep
