// Threads and tasks of one process can be rivals.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

TEST_F(Workers, TwoHoldsInOneProcessViolateExclusion) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
def work(delay):
    time.sleep(delay)
    say("holds")
    time.sleep(2)
    say("releases")
in_threads(work, 0, 1)
)");
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
  EXPECT_FALSE(outcome.stats.uncontended);
}

TEST_F(Workers, TwoHoldsAtTheSameInstantViolateExclusion) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
say("holds"); say("holds"); say("releases"); say("releases")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
}

TEST_F(Workers, NamedHoldersWithLeasesAreRivals) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
def work(delay):
    time.sleep(delay)
    say("holds", holder=delay, **{"for": 5})
    time.sleep(2)
    say("releases", holder=delay)
in_threads(work, 0, 1)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
}

TEST_F(Workers, UnnamedHoldersWithLeasesDoNotPass) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
def work(delay):
    time.sleep(delay)
    say("holds", **{"for": 5})
    time.sleep(2)
    say("releases")
in_threads(work, 0, 1)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
  EXPECT_THAT(outcome.gave_up, testing::HasSubstr("Add \"holder\""));
}

TEST_F(Workers, ARenewalExtendsOneHold) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
for _ in range(3):
    say("holds", **{"for": 2})
    time.sleep(1)
say("releases")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  ASSERT_EQ(outcome.record.beliefs.size(), 1U);
  EXPECT_GE(outcome.record.beliefs[0].to, WorldTime(3s));
}

TEST_F(Workers, AReentrantHoldLastsUntilItsOutermostRelease) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
for word in "holds", "holds", "releases", "releases":
    say(word, holder="main")
    time.sleep(1)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  ASSERT_EQ(outcome.record.beliefs.size(), 1U);
  EXPECT_GE(outcome.record.beliefs[0].to, WorldTime(3s));
}

TEST_F(Workers, AConfirmedReleaseDoesNotEndTheNextThreadsHold) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
for word in "holds", "releases", "holds", "released", "holds":
    say(word)
    time.sleep(1)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
}

constexpr const char* two_threads_add = R"(
def add(delay):
    time.sleep(delay)
    for _ in range(rounds):
        count = get()
        time.sleep(1)
        put(count + 1)
say("holds")
in_threads(add, 0, 0.5)
)";

TEST_F(Workers, ThreadsThatUpdateInTurnsLoseUpdates) {
  scenario.clients = 1;
  EXPECT_EQ(result(run_python(std::string("rounds = 3") + two_threads_add), "no-lost-update"),
            "fail");
}

TEST_F(Workers, TwoThreadsThatEachAddOnceLoseAnUpdate) {
  scenario.clients = 1;
  EXPECT_EQ(result(run_python(std::string("rounds = 1") + two_threads_add), "no-lost-update"),
            "fail");
}

TEST_F(Workers, ThreadsThatAddDifferentAmountsLoseAnUpdate) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
def add(amount):
    time.sleep(amount / 10)
    seen = get()
    time.sleep(1)
    put(seen + amount)
say("holds")
in_threads(add, 1, 2)
say("releases")
)");
  EXPECT_EQ(result(outcome, "no-lost-update"), "fail");
}

TEST_F(Workers, IfMatchShowsThatTwoThreadsUpdatedOneVersion) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
def add(amount):
    count = get()
    time.sleep(amount)
    put(count + amount, head='If-Match: "0"\r\n')
say("holds")
in_threads(add, 1, 2)
)");
  EXPECT_EQ(result(outcome, "no-lost-update"), "fail");
}

TEST_F(Workers, AWriteThatIsRetriedAfterATimeoutLosesNothing) {
  scenario.clients = 1;
  Fault pause;
  pause.kind = "pause";
  pause.targets = {"resource"};
  pause.when.at = WorldTime(1s);
  pause.lasts = 4s;
  scenario.faults = {pause};
  const Outcome outcome = run_python(R"(
get()
count = get()
time.sleep(2)
try:
    put(count + 1, timeout=1.5)
except TimeoutError:
    put(count + 1)
    say("holds")
)");
  EXPECT_EQ(outcome.record.beliefs.size(), 1U) << "the write was retried";
  EXPECT_EQ(result(outcome, "no-lost-update"), "pass");
}

TEST_F(Workers, AReadWithoutTheLockIsNoCriticalSection) {
  const Outcome outcome = run_python(R"(
if me == "client-2":
    time.sleep(1)
    get()
    sys.exit()
say("holds")
count = get()
time.sleep(2)
put(count + 1)
)");
  EXPECT_EQ(result(outcome, "effect-exclusion"), "pass");
}

TEST_F(Workers, ThreadsWithALockEachDoNotInterleave) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
def add(name):
    for _ in range(4):
        time.sleep(len(name) / 10)
        acquire(name)
        say("holds", "lock " + name)
        count = get(name)
        time.sleep(len(name) / 7)
        put(count + 1, name)
        say("releases", "lock " + name)
        redis("DEL", name)
in_threads(add, "ann", "barbara")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(result(outcome, "effect-exclusion"), "pass");
  EXPECT_EQ(result(outcome, "no-lost-update"), "pass");
}

TEST_F(Workers, AHoldEndsWithTheChildProcessThatWorkedInIt) {
  LOCKSTEP_NEEDS_A_DISK();
  const Outcome outcome = run_script(R"(
for round in 1 2; do
  (flock 9; echo '{"holds": "job"}'; sleep 1) 9>/dev/shm/shared/lock
  sleep 1
done
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
}

TEST_F(Workers, AHoldThatAChildProcessReportedForItsParentContinues) {
  for (const char* const script : {R"(/bin/echo '{"holds": "job"}'; sleep 1)",
                                   R"([ $LOCKSTEP_NODE = client-1 ] || sleep 0.5
(echo '{"holds": "job"}'; sleep 0.1); sleep 1; echo '{"releases": "job"}')"}) {
    EXPECT_EQ(result(run_script(script), "belief-exclusion"), "fail") << script;
  }
}

TEST_F(Workers, AWriteThatDependsOnNoReadLosesNoUpdate) {
  const std::string turns = R"(
time.sleep(int(me[-1]) / 2)
for round in range(4):
    say("holds")
    put(value(round))
    say("releases")
    time.sleep(1)
)";
  const std::string unrelated = "value = lambda round: 100 + round * round";
  EXPECT_EQ(result(run_python(unrelated + turns), "no-lost-update"), "not-tested");
  EXPECT_EQ(result(run_python("get()\n" + unrelated + turns), "no-lost-update"), "unknown");
  const std::string cached = "first = get()\nvalue = lambda round: first + round + 1";
  EXPECT_EQ(result(run_python(cached + turns), "no-lost-update"), "fail");
}

}  // namespace
}  // namespace lockstep
