// The faults that interrupt a real program's work, and the locks that it may then leave behind.
#include "core/interruptions.hpp"

#include "checker/usage/left_locks.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "tests/programs/workers/faulty_program.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

class InterruptedProgram : public FaultyProgram {
 protected:
  static Fault race(std::string_view detail, Duration skipped = {}) {
    Fault fault = at_grant("timer-race");
    fault.detail = detail;
    fault.amount = skipped.count();
    return fault;
  }

  /// The result of no-left-lock for a holder of a 5 s lease.
  std::string_view left_lock_after(const Fault& fault, const std::string& hold) {
    scenario.programs.released_locks = {"job"};
    lines_of(fault, "acquire('job', 'PX', 5000)\nsay('holds')\n" + hold + "\ntime.sleep(8)");
    return result(outcome, "no-left-lock");
  }
};

constexpr const char* call_with_timeout = R"(
wire = connect()
wire.settimeout(2)
say("holds")
start = time.monotonic()
try:
    call(wire, "SET n 1")
    log("answered")
except TimeoutError:
    log("timeout")
log(f"{time.monotonic() - start:.1f} " + call(connect(), "EXISTS n"))
time.sleep(1)
log(call(connect(), "EXISTS n"))
)";

TEST_F(InterruptedProgram, AReplyArrivesJustBeforeOrJustAfterTheTimeoutOfItsCall) {
  EXPECT_THAT(lines_of(race(timer_race::reply_before), call_with_timeout),
              ElementsAre("answered", "2.0 :1", ":1"));
  EXPECT_THAT(lines_of(race(timer_race::reply_after), call_with_timeout),
              ElementsAre("timeout", "2.0 :1", ":1"));
}

TEST_F(InterruptedProgram, ACallTakesEffectAfterTheRequestsThatItsTimeoutCaused) {
  EXPECT_THAT(lines_of(race(timer_race::call_after), call_with_timeout),
              ElementsAre("timeout", "2.0 :0", ":1"));
}

TEST_F(InterruptedProgram, ARaceEndsAtOnceIfTheProgramHasNoTimer) {
  lines_of(race(timer_race::reply_after), "say('holds'); call(connect(), 'PING'); time.sleep(1)");
  const FaultSpan& span = outcome.record.faults.at(0);
  EXPECT_EQ(span.to - span.from, timer_race::search_without_timer);
}

TEST_F(InterruptedProgram, ARaceSkipsTheEarlierTimersOfAnEventLoop) {
  EXPECT_THAT(lines_of(race(timer_race::reply_after, 1500ms), R"(
import select
wire = connect()
say("holds")
wire.sendall(b"PING\r\n")
while not select.select([wire], [], [], 1)[0]:
    log("tick")
)"),
              ElementsAre("tick", "tick"));
}

TEST_F(InterruptedProgram, AReleaseOvertakesTheRenewalThatATimerHasSent) {
  EXPECT_THAT(lines_of(race(timer_race::overtakes_request), R"(
def renew():
    wire = connect()
    time.sleep(3)
    log("renewal sent")
    log("renewal " + call(wire, "PEXPIRE job 10000"))
redis("SET", "job", me)
threading.Thread(target=renew).start()
say("holds")
get()
redis("DEL", "job")
)"),
              ElementsAre("renewal sent", "renewal :0"));
}

TEST_F(InterruptedProgram, AFileCallWaitsForTheTimerOfAnotherThread) {
  EXPECT_THAT(lines_of(race(timer_race::call_after), R"(
say("holds")
helper = threading.Thread(target=lambda: [os.mkdir("/dev/shm/shared/job"), log("locked")])
helper.start()
helper.join(1)
log("gave up" if helper.is_alive() else "in time")
)"),
              ElementsAre("gave up", "locked"));
}

TEST_F(InterruptedProgram, AFailedCallOfTheWorkAndItsImmediateRetryHaveNoEffect) {
  EXPECT_THAT(lines_of(at_grant("work-error"), R"(
say("holds")
for _ in range(2):
    try:
        put(7)
    except ConnectionResetError:
        log("failed")
time.sleep(1)
log(str(get()))
)"),
              ElementsAre("failed", "failed", "0"));
}

TEST_F(InterruptedProgram, SigintArrivesInTheWork) {
  EXPECT_THAT(lines_of(at_grant("sigint"), R"(
say("holds")
try:
    time.sleep(1)
    log("done")
except KeyboardInterrupt:
    log("interrupted")
)"),
              ElementsAre("interrupted", "done"));
}

TEST_F(InterruptedProgram, AHoldWhoseLineAnExceptionSkippedEndsWithItsRelease) {
  lines_of(at_grant("work-error"), R"(
for _ in range(2):
    acquire("job")
    try:
        say("holds")
        get()
        say("releases")
    except OSError:
        pass
    finally:
        redis("DEL", "job")
    time.sleep(1)
)");
  const Belief& first = outcome.record.beliefs.at(0);
  EXPECT_LT(first.to - first.from, 100ms);
  EXPECT_NE(result(outcome, "belief-exclusion"), name_of(CheckResult::fail));
}

TEST_F(InterruptedProgram, AReplicaStartsInItsTimeZone) {
  const Fault zone{.kind = "time-zone", .targets = {"client-1"}, .when = {}};
  EXPECT_THAT(lines_of(zone, "say('holds'); log(time.strftime('%z'))"), ElementsAre("+0530"));
}

TEST_F(InterruptedProgram, AReplicaRunsThePreviousVersionOnlyWithItsCommand) {
  EXPECT_NE(harmless_to(scenario, "upgrade"), "");
  scenario.programs.previous_command = "echo previous";
  const Fault upgrade{.kind = "upgrade", .targets = {"client-1"}, .when = {}};
  EXPECT_THAT(lines_of(upgrade, "log('new')"), ElementsAre("previous"));
}

constexpr const char* failing_work = R"(
try:
    get()
except OSError:
    pass
say("releases")
)";

TEST_F(InterruptedProgram, ALeaseThatStaysAfterFailedWorkIsLeftBehind) {
  EXPECT_EQ(left_lock_after(at_grant("work-error"), failing_work), name_of(CheckResult::fail));
}

TEST_F(InterruptedProgram, AReleaseThatComesLateLeavesNoLockBehind) {
  const std::string hold = failing_work + std::string("time.sleep(3); redis('DEL', 'job')");
  EXPECT_EQ(left_lock_after(at_grant("work-error"), hold), name_of(CheckResult::pass));
}

TEST_F(InterruptedProgram, AClientIsNotAccusedIfTheStoreRefusedItsRelease) {
  Fault refusal = at_grant("redis-error", "redis-1");
  refusal.detail = "READONLY";
  refusal.lasts = 1s;
  EXPECT_EQ(left_lock_after(refusal, "say('releases'); redis('DEL', 'job')"),
            name_of(CheckResult::pass));
}

TEST_F(InterruptedProgram, AClientIsNotAccusedOfAnAcquireWhoseReplyItNeverSaw) {
  EXPECT_EQ(left_lock_after(race(timer_race::reply_after), R"(
try:
    ask("redis", 6379, "SET other me NX PX 5000\r\n", timeout=1)
except TimeoutError:
    say("releases")
    redis("DEL", "job")
)"),
            name_of(CheckResult::pass));
  scenario.programs.released_locks = {"other"};
  outcome.record.beliefs.at(0).to = outcome.record.beliefs.at(0).from;
  EXPECT_FALSE(find_left_lock(outcome.record, scenario.programs));
}

TEST_F(InterruptedProgram, ATimeoutBetweenTheGrantAndTheHoldLeavesTheLockBehind) {
  scenario.programs.released_locks = {"job"};
  Fault late = race(timer_race::reply_after);
  late.targets = {"client-1"};
  late.when = {.at = WorldTime{} + 2200ms};
  lines_of(late, R"(
say("holds")
say("releases")
time.sleep(2 - time.time() % 1)
wire = connect()
wire.settimeout(1)
call(wire, "SET job me NX PX 5000")
time.sleep(0.5)
try:
    call(wire, "GET settings")
except TimeoutError:
    time.sleep(8)
)");
  EXPECT_EQ(result(outcome, "no-left-lock"), name_of(CheckResult::fail));
}

TEST_F(InterruptedProgram, AClientIsNotAccusedOfAnAcquireWhoseCommitTimedOut) {
  scenario.programs.released_locks = {"job"};
  Fault late = race(timer_race::reply_after);
  late.targets = {"client-1"};
  late.when = {.at = WorldTime{} + 2200ms};
  lines_of(late, R"(
acquire("job", "PX", 5000)
say("holds")
say("releases")
redis("DEL", "job")
time.sleep(2 - time.time() % 1)
wire = connect()
wire.settimeout(1)
for line in ("WATCH job", "GET job", "MULTI", f"SET job {me} PX 5000"):
    call(wire, line)
time.sleep(0.5)
try:
    call(wire, "EXEC")
except TimeoutError:
    time.sleep(8)
)");
  EXPECT_GE(outcome.record.faults.at(0).to - outcome.record.faults.at(0).from, 1s);
  EXPECT_EQ(result(outcome, "no-left-lock"), name_of(CheckResult::pass));
}

TEST_F(InterruptedProgram, AScriptWhoseReplyIsHeldBackTakesEffectBeforeLaterCommands) {
  lines_of(race(timer_race::reply_after), R"(
def rival():
    time.sleep(1)
    call(connect(), "SET job rival NX")
    time.sleep(2)
acquire("job")
wire = connect()
say("holds")
words = [b"EVAL", b"return redis.call('del', KEYS[1]) + 0", b"1", b"job"]
wire.sendall(b"*4\r\n" + b"".join(b"$%d\r\n%s\r\n" % (len(one), one) for one in words))
rival()
wire.recv(99)
)");
  const std::deque<Event>& events = outcome.record.events->events;
  const auto script = std::ranges::find(events, "EVAL", &Event::name);
  ASSERT_NE(script, events.end());
  EXPECT_LT(script->replied - script->sent, 10ms);
  EXPECT_GE(script->answered - script->sent, 1s);
  EXPECT_TRUE(script->is_observed);
}

TEST_F(InterruptedProgram, AHolderThatWaitsForItsOwnLockIsStuck) {
  scenario.clients = 1;
  scenario.programs.services = {"redis"};
  const auto after_waiting =
      [&](const std::string& holder, const std::string& seconds) {
        return result(run_python(R"(
def line(event, holder):
    os.write(1, b'{"%s": "job", "holder": "%s"}\n' % (event, holder))
line(b"holds", b"outer")
line(b"wants", b")" + holder + R"(")
time.sleep()" + seconds + R"()
line(b"failed", b")" + holder + R"(")
line(b"releases", b"outer")
)"),
                      "deadlock-freedom");
      };
  EXPECT_EQ(after_waiting("outer", "0.5"), name_of(CheckResult::fail));
  EXPECT_NE(after_waiting("outer", "0.001"), name_of(CheckResult::fail));
  EXPECT_NE(after_waiting("other", "0.5"), name_of(CheckResult::fail));
}

TEST_F(InterruptedProgram, AnEarlyReturnLeavesALockBehindButKeepingItAfterTheWorkIsADesign) {
  scenario.clients = 1;
  scenario.programs.services = {"redis"};
  scenario.programs.released_locks = {"job"};
  const auto if_kept_when = [&](const std::string& condition) {
    outcome = run_python(R"(
for works in (True, False, True):
    acquire("job", "PX", 2000)
    say("holds")
    if works:
        redis("INCR", "done")
    say("releases")
    if not ()" + condition +
                         R"():
        redis("DEL", "job")
    time.sleep(2.5)
)");
    return result(outcome, "no-left-lock");
  };
  EXPECT_EQ(if_kept_when("not works"), name_of(CheckResult::fail));
  EXPECT_FALSE(keeps_by_design(outcome.record, "job"));
  EXPECT_EQ(if_kept_when("works"), name_of(CheckResult::pass));
  EXPECT_TRUE(keeps_by_design(outcome.record, "job"));
}

TEST_F(InterruptedProgram, ALockThatIsKeptWithoutTheFaultTooIsExcusedButTheOtherResultsStay) {
  const std::string keeps_it = failing_work + std::string("time.sleep(6)");
  ASSERT_EQ(left_lock_after(at_grant("work-error"), keeps_it), name_of(CheckResult::fail));
  const std::size_t results = outcome.verdicts.size();
  EXPECT_TRUE(
      assess::excuse_locks_kept_by_design(outcome, [](const Scenario& one) { return run(one); }));
  EXPECT_THAT(outcome.scenario.programs.released_locks, testing::IsEmpty());
  EXPECT_EQ(outcome.verdicts.size(), results - 1);
}

TEST_F(InterruptedProgram, OnlyALockThatEveryHoldReleasesIsChecked) {
  scenario.programs.services = {"redis"};
  scenario.clients = 1;
  outcome = run_python(R"(
for _ in range(2):
    acquire("job", "PX", 5000)
    acquire("cooldown", "PX", 500)
    say("holds")
    time.sleep(0.1)
    say("releases")
    redis("DEL", "job")
    time.sleep(1)
)");
  learn_releases(outcome.record, scenario.programs);
  EXPECT_THAT(scenario.programs.released_locks, ElementsAre("job"));
}

}  // namespace
}  // namespace lockstep
