// A permanent deadlock does not pass without `wants` lines, and an idle program is not accused.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

TEST_F(Workers, PollingALockThatIsNeverReleasedIsAPossibleDeadlock) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
while True:
    acquire("k")
    say("holds")
    say("releases")
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
  EXPECT_TRUE(verdict(outcome, "deadlock-freedom").claimed);
}

TEST_F(Workers, TakingTwoLocksInOppositeOrdersIsAPossibleDeadlock) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
for lock in "ab" if me == "client-1" else "ba":
    acquire(lock)
    say("holds", lock)
    time.sleep(1)
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
}

TEST_F(Workers, SLOW_ADeadlockIsFoundWhileAnotherLockIsInUse) {
  LOCKSTEP_NEEDS_A_DISK();
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  scenario.clients = 3;
  const std::string program = R"(
while me == "client-3":
    say("holds", "other")
    time.sleep(1)
    say("releases", "other")
for lock in "ab" if me == "client-1" else "ba":
    take(lock)
    say("holds", lock)
    time.sleep(1)
)";
  const std::string flock = R"(
import fcntl
def acquire(lock): fcntl.flock(os.open("/dev/shm/shared/" + lock, os.O_CREAT), fcntl.LOCK_EX)
)";
  const std::string silently = "take = acquire" + program;
  const std::string with_wants = "take = lambda it: [say('wants', it), acquire(it)]" + program;
  for (const std::string& lock : {std::string(), flock}) {
    EXPECT_EQ(result(run_python(lock + silently), "deadlock-freedom"), "unknown");
    const Outcome outcome = run_python(lock + with_wants);
    EXPECT_EQ(result(outcome, "deadlock-freedom"), "fail");
    EXPECT_TRUE(verdict(outcome, "deadlock-freedom").claimed);
    EXPECT_EQ(verdict(outcome, "deadlock-freedom").breach.kind, BreachKind::wait_cycle);
  }
}

TEST_F(Workers, ALeakedLockFailsWhileAnotherLockIsInUse) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
if me == "client-1": acquire(me)
while True:
    say("wants", me)
    if redis("SET", me, me, "NX") == "+OK":
        say("holds", me)
        say("releases", me)
        redis("DEL", me)
    else:
        say("failed", me)
    time.sleep(1)
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "fail");
}

TEST_F(Workers, AStandbyIsNotAccusedWhileOtherLocksAreInUse) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
say("wants", "leader")
acquire("leader")
say("holds", "leader")
while True:
    say("holds")
    time.sleep(1)
    say("releases")
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "pass");
}

TEST_F(Workers, WaitingForAWakeUpThatNeverComesIsAPossibleDeadlock) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
while redis("SETNX", "k", me) != ":1":
    redis("BLPOP", "signal", 0)
say("holds")
say("releases")
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
}

TEST_F(Workers, PollingALockInAnotherDatabaseIsAPossibleDeadlock) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
wire = socket.create_connection(("redis", 6379))
def send(line):
    wire.sendall(line + b"\r\n")
    return wire.recv(99)
send(b"SELECT 2")
while send(b"SETNX k mine") != b":1\r\n":
    time.sleep(1)
say("holds")
say("releases")
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
}

TEST_F(Workers, WaitingForAFileLockOrAMutexThatIsNeverReleasedIsAPossibleDeadlock) {
  LOCKSTEP_NEEDS_A_DISK();
  scenario.duration = 5s;
  const std::string prelude = R"(
import fcntl
path, mutex = "/dev/shm/shared/lock", threading.Lock()
def try_mkdir():
    try: return not os.mkdir(path)
    except FileExistsError: time.sleep(1)
def work(acquire):
    while not acquire(): pass
    say("holds", me)
    say("releases", me)
)";
  for (const char* stuck :
       {"while True: work(lambda: not fcntl.flock(os.open(path, os.O_CREAT), fcntl.LOCK_EX))",
        "work(try_mkdir)", "in_threads(work, mutex.acquire, mutex.acquire)"}) {
    EXPECT_EQ(result(run_python(prelude + stuck), "deadlock-freedom"), "unknown") << stuck;
  }
  const std::string idle = "work(mutex.acquire); threading.Event().wait()";
  EXPECT_EQ(result(run_python(prelude + idle), "deadlock-freedom"), "not-tested");
}

TEST_F(Workers, PollingARealServerInVainIsAPossibleDeadlock) {
  const std::string server = own_file() + "-server";
  std::ofstream(server) << R"(
import socket
door = socket.create_server(("", 7000))
reply = b"yes"
while True:
    with door.accept()[0] as wire:
        wire.recv(99)
        wire.send(reply)
    reply = b"no"
)";
  scenario.programs.services = {"/usr/bin/python3 " + server};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
time.sleep(1)
while ask("python3", 7000, "lock") != "yes":
    time.sleep(5)
say("holds")
say("releases")
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
}

TEST_F(Workers, AThreadThatStillWantsALockIsNotHiddenByAnother) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
say("wants", "a")
say("holds", "b")
say("releases", "b")
time.sleep(999)
)");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "unknown");
}

TEST_F(Workers, AnIdleProgramIsNotADeadlockEvenIfItUsesRedis) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
acquire("k")
say("holds")
say("releases")
redis("DEL", "k")
while True:
    redis("GET", "k")
    redis("BLPOP", "jobs", 5)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "not-tested");
}

TEST_F(Workers, StandbysOfALeaderThatRenewsAreNotADeadlock) {
  scenario.programs.services = {"redis"};
  scenario.duration = 5s;
  const Outcome outcome = run_python(R"(
acquire("k")
while True:
    say("holds", **{"for": 3})
    time.sleep(2)
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "not-tested");
}

}  // namespace
}  // namespace lockstep
