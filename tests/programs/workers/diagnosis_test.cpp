// The diagnosis of real programs quotes their commands, file operations and errors.
#include "findings/diagnosis/diagnosis.hpp"

#include <gmock/gmock.h>

#include "harness/analysis/counterfactual.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class ProgramDiagnosis : public Workers {
 protected:
  void SetUp() override {
    Workers::SetUp();
    scenario.duration = 20s;
    scenario.programs.services = {"redis"};
  }

  void diagnose(const std::string& property, const std::string& script) {
    run_python(R"(
def work(seconds=1):
    say("holds")
    value = get()
    time.sleep(seconds)
    put(value + 1)
    say("releases")
)" + script);
    Outcome outcome = run(scenario, {.trace = true});
    outcome.kept_for = {property};
    find_needed_faults(outcome);
    diagnosis = lockstep::diagnose(outcome).value_or(Diagnosis());
    EXPECT_EQ(diagnosis.property, property);
    for (const StoryStep& step : diagnosis.evidence) {
      evidence.push_back(step.who + " " + step.text);
    }
  }

  void add_fault(std::string kind, std::string target, Duration at, Duration lasts) {
    scenario.faults.push_back({.kind = std::move(kind),
                               .targets = {std::move(target)},
                               .when = {.at = WorldTime(at)},
                               .lasts = lasts});
  }

  Diagnosis diagnosis;
  std::vector<std::string> evidence;
};

TEST_F(ProgramDiagnosis, ShowsThatBothClientsReadAFreeLockAndNamesNoNeedlessFault) {
  add_fault("pause", "client-1", 700ms, 100ms);
  diagnose("no-lost-update", R"(
if redis("GET", "job") == "$-1":
    time.sleep(0.5)
    redis("SETEX", "job", 10, me)
    work()
)");
  EXPECT_EQ(diagnosis.assumption, Assumption::found_and_taken_at_once);
  EXPECT_THAT(diagnosis.faults, IsEmpty());
  EXPECT_TRUE(diagnosis.needs_no_fault);
  EXPECT_THAT(evidence,
              testing::IsSupersetOf({"client-1 GET job -> (nil)", "client-2 GET job -> (nil)"}));
}

TEST_F(ProgramDiagnosis, DoesNotBlameARaceAtTheStartForALeaseThatExpired) {
  add_fault("pause", "client-1", 1500ms, 5s);
  diagnose("no-lost-update", R"(
if redis("GET", "settings") == "$-1":
    time.sleep(0.5)
    redis("SET", "settings", me)
time.sleep(0.5 if me == "client-1" else 0.7)
acquire("job", "PX", 2000)
work()
)");
  EXPECT_NE(diagnosis.mechanism, "not-atomic");
  EXPECT_THAT(diagnosis.cause, testing::Not(HasSubstr("settings")));
}

/// It takes a lease once, renews it before each hold, and never releases it.
const char* const leader = R"(
time.sleep(0 if me == "client-1" else 0.2)
acquire("leader", "PX", 2000)
renew = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], 2000) or 0"
for turn in range(3):
    if redis("EVAL", renew, 1, "leader", me) != ":1":
        break
    redis("GET", "last-run")
    redis("SET", "last-run", me)
    work(1.5)
)";

TEST_F(ProgramDiagnosis, BlamesTheExpiryOfALeadersLeaseInALaterHold) {
  add_fault("pause", "client-1", 2s, 5s);
  diagnose("no-lost-update", leader);
  EXPECT_NE(diagnosis.assumption, Assumption::granted_first) << diagnosis.cause;
  EXPECT_THAT(diagnosis.cause, HasSubstr("lease"));
}

TEST_F(ProgramDiagnosis, BlamesTheExpiryOfALeadersLeaseOnARealServer) {
  scenario.programs.services = {"redis-server --protected-mode no"};
  add_fault("pause", "client-1", 2s, 5s);
  diagnose("no-lost-update", leader);
  EXPECT_EQ(diagnosis.mechanism, "expired") << diagnosis.cause;
}

TEST_F(ProgramDiagnosis, DoesNotTellAClientToHoldALockThatItHeld) {
  scenario.clients = 1;
  add_fault("pause", "client-1", 500ms, 100ms);
  diagnose("no-lost-update", R"(
def add_one(seconds):
    value = get()
    time.sleep(seconds)
    put(value + 1)
acquire("job", "PX", 9000)
say("holds")
in_threads(add_one, 1, 2)
say("releases")
)");
  EXPECT_EQ(diagnosis.fix.text, "");
}

TEST_F(ProgramDiagnosis, ShowsTheRefusalThatAClientIgnored) {
  diagnose("no-lost-update", R"(
time.sleep(0 if me == "client-1" else 0.5)
redis("SET", "job", me, "NX")
work()
)");
  EXPECT_EQ(diagnosis.assumption, Assumption::granted_first);
  EXPECT_THAT(evidence, Contains("client-2 SET job client-2 NX -> (nil)"));
}

TEST_F(ProgramDiagnosis, NamesTheRestartAndTheScriptThatRedisForgot) {
  add_fault("pause", "client-1", 500ms, 100ms);
  add_fault("crash", "redis-1", 3s, 100ms);
  diagnose("deadlock-freedom", R"(
source = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 300);"
script = redis("SCRIPT", "LOAD", source)
while True:
    say("wants")
    try:
        is_granted = redis("EVALSHA", script, 1, "job", me) == "+OK"
    except OSError:
        is_granted = False
    work(0.01) if is_granted else say("failed")
    time.sleep(2)
)");
  EXPECT_THAT(diagnosis.faults, ElementsAre(1));
  EXPECT_THAT(diagnosis.cause, HasSubstr("NOSCRIPT"));
  EXPECT_THAT(evidence, Contains(HasSubstr("-> NOSCRIPT")));
}

TEST_F(ProgramDiagnosis, ShowsThatALockFileWasDeletedWhileItWasInUse) {
  scenario.programs.services = {"none"};
  diagnose("no-lost-update", R"(
import fcntl
os.chdir("/dev/shm/shared")
if me == "client-2":
    time.sleep(0.5)
    os.unlink("job.lock")
fcntl.flock(os.open("job.lock", os.O_RDWR | os.O_CREAT), fcntl.LOCK_EX)
work()
)");
  EXPECT_EQ(diagnosis.mechanism, "file-deleted");
  EXPECT_THAT(evidence, Contains("client-2 unlink(job.lock) -> 0"));
}

TEST_F(ProgramDiagnosis, ShowsTheFileErrorThatAClientIgnored) {
  scenario.programs.services = {"none"};
  diagnose("no-lost-update", R"(
time.sleep(0 if me == "client-1" else 0.5)
try:
    os.mkdir("/dev/shm/shared/job")
except OSError:
    pass
work()
if me == "client-1":
    os.rmdir("/dev/shm/shared/job")
)");
  EXPECT_EQ(diagnosis.assumption, Assumption::granted_first);
  EXPECT_THAT(evidence, Contains("client-2 mkdir(job) -> EEXIST"));
}

TEST_F(ProgramDiagnosis, NamesTheSignalAfterWhichTheRenewalStopped) {
  add_fault("sigterm", "client-1", 1500ms, 60s);
  diagnose("no-lost-update", R"(
import signal
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
def renew():
    while not stopping.wait(1):
        redis("PEXPIRE", "job", 2000)
time.sleep(0 if me == "client-1" else 0.5)
acquire("job", "PX", 2000)
threading.Thread(target=renew, daemon=True).start()
work(6)
)");
  EXPECT_THAT(diagnosis.faults, ElementsAre(0));
  EXPECT_EQ(diagnosis.mechanism, "renewal-stopped");
  EXPECT_THAT(evidence, Contains("client-1 PEXPIRE job 2000 -> 1"));
}

TEST_F(ProgramDiagnosis, QuotesTheErrorWithWhichTheWaitingClientsKeepFailing) {
  scenario.programs.services = {"none"};
  diagnose("deadlock-freedom", R"(
if me == "client-1":
    work(0.01)
while True:
    say("wants")
    print('{"failed": "job"} The table is already locked', flush=True)
    time.sleep(2)
)");
  EXPECT_THAT(diagnosis.cause, HasSubstr("The table is already locked"));
  EXPECT_THAT(diagnosis.cause, HasSubstr("The cause is not known"));
  EXPECT_THAT(diagnosis.fix.text, IsEmpty());
}

TEST_F(ProgramDiagnosis, SaysThatAClientHasStoppedAskingForAFreeLock) {
  scenario.clients = 1;
  diagnose("deadlock-freedom", R"(
acquire("job", "PX", 500)
work(0.01)
while True:
    say("wants")
    say("failed")
    time.sleep(2)
)");
  EXPECT_EQ(diagnosis.mechanism, "stopped-asking");
}

/// Before each attempt, client-2 asks Redis to wait for a message. Its socket has no timeout.
const char* const waits_for_a_message = R"(
time.sleep(0.1 if me == "client-2" else 3)
while True:
    say("wants")
    if me == "client-2":
        redis("BLPOP", "wake", WAIT)
    acquire("job", "PX", 500)
    work(0.01)
    time.sleep(1)
)";

TEST_F(ProgramDiagnosis, SaysThatAClientWaitsForAReplyThatAPowerLossHasTaken) {
  scenario.programs.checks_all_waiters = true;
  add_fault("power-loss", "redis-1", 1s, 500ms);
  diagnose("deadlock-freedom", std::string("WAIT = 3") + waits_for_a_message);
  EXPECT_EQ(diagnosis.mechanism, "lost-request");
  EXPECT_THAT(diagnosis.cause, HasSubstr("client-2 kept waiting for the reply to its BLPOP"));
}

TEST_F(ProgramDiagnosis, DoesNotCallARequestLostWhileItsServerIsUp) {
  scenario.programs.checks_all_waiters = true;
  diagnose("deadlock-freedom", std::string("WAIT = 0") + waits_for_a_message);
  EXPECT_NE(diagnosis.mechanism, "lost-request");
}

TEST_F(ProgramDiagnosis, QuotesTheErrorWithWhichAProgramExited) {
  scenario.clients = 1;
  diagnose("program-error", R"(
acquire("job", "PX", 1500)
work()
redis("DEL", "job")
raise RuntimeError("lost the mutex")
)");
  EXPECT_THAT(diagnosis.cause, HasSubstr("RuntimeError: lost the mutex"));
  EXPECT_THAT(evidence, Contains("client-1 DEL job -> 1"));
}

}  // namespace
}  // namespace lockstep
