// A cause starts where a hold first deviates from the healthy ones, and a fix needs a control.
#include <gmock/gmock.h>

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class FirstDeviation : public Workers {
 protected:
  void SetUp() override {
    Workers::SetUp();
    scenario.duration = 12s;
    scenario.programs.services = {"redis"};
  }

  Diagnosis diagnosis_of(const std::string& property, const std::string& script) {
    run_python(R"(
def work(seconds=1):
    say("holds")
    time.sleep(seconds)
    say("releases")
def release():
    drop = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
    redis("EVAL", drop, 1, "job", me)
time.sleep(0 if me == "client-1" else 0.5)
)" + script);
    Outcome outcome = run(scenario, {.trace = true});
    outcome.kept_for = {property};
    find_needed_faults(outcome);
    const Diagnosis diagnosis = diagnose(outcome).value_or(Diagnosis());
    EXPECT_EQ(diagnosis.property, property);
    return diagnosis;
  }

  void hit_first_client(std::string kind, Duration at, Duration lasts) {
    scenario.faults.push_back({.kind = std::move(kind),
                               .targets = {"client-1"},
                               .when = {.at = WorldTime(at)},
                               .lasts = lasts});
  }
};

const char* const sets_expiry_later = R"(
while True:
    say("wants")
    if redis("SETNX", "job", me) == ":1":
        time.sleep(0.3)
        redis("EXPIRE", "job", 3)
        work()
        release()
    elif REPAIRS and redis("TTL", "job") == ":-1":
        redis("EXPIRE", "job", 3)
    time.sleep(0.7)
)";

TEST_F(FirstDeviation, TheRunWithoutFaultsShowsTheRequestThatACrashPrevented) {
  hit_first_client("crash", 200ms, 1s);
  const Diagnosis found =
      diagnosis_of("deadlock-freedom", std::string("REPAIRS = False") + sets_expiry_later);
  EXPECT_THAT(found.cause, HasSubstr("never sent the EXPIRE that normally follows its"));
  EXPECT_THAT(found.fix.text, HasSubstr("expiry"));
}

TEST_F(FirstDeviation, AClientWhoseLeaseAWaiterStartedDidHaveAGrant) {
  hit_first_client("pause", 200ms, 4500ms);
  const Diagnosis found =
      diagnosis_of("belief-exclusion", std::string("REPAIRS = True") + sets_expiry_later);
  EXPECT_THAT(found.cause, HasSubstr("client-1 had been granted the lock, but client-2's"));
  EXPECT_THAT(found.cause, HasSubstr("expired before client-1 began its work"));
  EXPECT_EQ(found.assumption, Assumption::awake_holder);
  EXPECT_TRUE(found.fix.is_fencing);
}

TEST_F(FirstDeviation, AWriteWithoutAConditionGetsThatConditionAsItsFix) {
  hit_first_client("pause", 200ms, 800ms);
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
if redis("GET", "job") == "$-1":
    time.sleep(0.3)
    redis("SET", "job", me)
    work(2)
    redis("DEL", "job")
)");
  EXPECT_THAT(found.cause, HasSubstr("client-1's SET on job had no condition"));
  EXPECT_THAT(found.fix.text, HasSubstr("conditional"));
}

TEST_F(FirstDeviation, AReleaseByAForkedChildIsNamed) {
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
acquire("job", "PX", 9000)
say("holds")
if os.fork() == 0:
    time.sleep(0.1)
    release()
    os._exit(0)
time.sleep(2)
say("releases")
release()
)");
  EXPECT_THAT(found.cause, HasSubstr("came from another process than the acquire"));
  EXPECT_EQ(found.mechanism, "own-release");
}

TEST_F(FirstDeviation, APausedHolderIsNotBlamedForTheRequestsThatItCouldNotSend) {
  hit_first_client("pause", 200ms, 5s);
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
for turn in range(3):
    acquire("job", "PX", 3000)
    work(2)
    release()
    time.sleep(0.6)
)");
  EXPECT_THAT(found.cause, Not(HasSubstr("normally")));
  EXPECT_THAT(found.fix.text, HasSubstr("fencing"));
}

TEST_F(FirstDeviation, NoFixIsPrintedIfNoRunAndNoHoldWasHealthy) {
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
redis("SET", "job", me, "NX")
work()
)");
  EXPECT_EQ(found.mechanism, "refused");
  EXPECT_THAT(found.fix.text, IsEmpty());
}

TEST_F(FirstDeviation, TheLeaseOfAMajorityExpiresAlthoughTheLastServerRefusedIt) {
  deployment::add_deployment_lock();
  scenario.lock = scenario.workload = deployment_lock;
  scenario.programs.services = {"3x redis-server --protected-mode no"};
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
def votes(request):
    return [ask(f"redis-{n}", 6379, request + "\r\n") for n in (1, 2, 3)]
ask("redis-3", 6379, "SET job stale NX PX 9000\r\n")
while votes(f"SET job {me} NX PX 3000").count("+OK") < 2:
    time.sleep(0.7)
work(5)
votes("DEL job")
)");
  EXPECT_EQ(found.mechanism, "expired") << found.cause;
}

TEST_F(FirstDeviation, FencingIsNotPrintedIfNoFaultTookTheLockAway) {
  scenario.programs.services = {"redis-server --protected-mode no"};
  const Diagnosis found = diagnosis_of("belief-exclusion", R"(
for seconds in 0.1, 4:
    acquire("job", "PX", 2000)
    work(seconds)
    release()
    time.sleep(1)
)");
  EXPECT_EQ(found.mechanism, "expired");
  EXPECT_THAT(found.fix.text, IsEmpty());
}

TEST_F(FirstDeviation, AFileLockThatWasClosedIsNotTheOneThatIsStillHeld) {
  scenario.programs.services = {"none"};
  const Diagnosis found = diagnosis_of("deadlock-freedom", R"(
import fcntl
while True:
    say("wants")
    file = os.open("/dev/shm/shared/job", os.O_CREAT | os.O_RDWR)
    while True:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            break
        except OSError:
            time.sleep(0.7)
    work()
    if me == "client-2":
        time.sleep(999)
    os.close(file)
    time.sleep(1)
)");
  EXPECT_THAT(found.cause, HasSubstr("client-2 acquired job and never released it"));
}

}  // namespace
}  // namespace lockstep
