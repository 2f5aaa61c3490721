// The history of a lock's data is the evidence, also where no cause has a name.
#include <gmock/gmock.h>

#include "findings/diagnosis/code_excerpts.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/analysis/source_lines.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class HistoryOfALock : public Workers {
 protected:
  void SetUp() override {
    Workers::SetUp();
    scenario.duration = 20s;
    scenario.programs.services = {"redis"};
  }

  void diagnose(const std::string& property, const std::string& script) {
    run_python(script);
    Outcome outcome = run(scenario, {.trace = true});
    outcome.kept_for = {property};
    find_needed_faults(outcome);
    if (wants_lines) find_source_lines(outcome);
    diagnosis = lockstep::diagnose(outcome).value_or(Diagnosis());
    EXPECT_EQ(diagnosis.property, property);
    for (const StoryStep& step : diagnosis.evidence) evidence.push_back(step.who + " " + step.text);
  }

  /// Writes an installed package, and returns the line that imports it.
  static std::string installed(const std::string& source) {
    const std::string directory = own_file() + ".env/site-packages";
    std::filesystem::create_directories(directory);
    std::ofstream(directory + "/mutex.py") << source;
    return "sys.dont_write_bytecode = True; sys.path.append('" + directory + "'); import mutex\n";
  }

  bool wants_lines = false;
  Diagnosis diagnosis;
  std::vector<std::string> evidence;
};

TEST_F(HistoryOfALock, ShowsTheWriteThatGaveASemaphoreItsPermitsAgain) {
  scenario.clients = 3;
  diagnose("belief-exclusion", R"(
time.sleep(int(me[-1]))
if me != "client-2":
    redis("SET", "free", 2)
if redis("DECR", "free") in (":0", ":1"):
    say("holds", permits=2)
    time.sleep(9)
    say("releases")
)");
  EXPECT_THAT(diagnosis.cause, HasSubstr("client-3 overwrote free with SET while client-"));
  EXPECT_THAT(evidence, Contains("client-3 SET free 2 -> OK"));
  EXPECT_THAT(diagnosis.fix.text, IsEmpty());
}

TEST_F(HistoryOfALock, FoldsRepeatedRefusalsIntoOneStep) {
  diagnose("belief-exclusion", R"(
time.sleep(0 if me == "client-1" else 0.2)
acquire("job", "PX", 3000)
say("holds")
time.sleep(5)
say("releases")
)");
  std::vector<std::uint64_t> refusals;
  for (const StoryStep& step : diagnosis.steps) {
    if (step.text.ends_with("-> (nil)")) refusals.push_back(step.detail.times);
  }
  EXPECT_THAT(refusals, testing::ElementsAre(6));
}

TEST_F(HistoryOfALock, LeavesOutTheDataOfOtherWork) {
  diagnose("belief-exclusion", R"(
time.sleep(0 if me == "client-1" else 0.2)
acquire("job", "PX", 3000)
say("holds")
for second in range(5):
    redis("INCR", "progress")
    time.sleep(1)
say("releases")
)");
  EXPECT_THAT(evidence, Contains(HasSubstr("SET job client-2 NX PX 3000 -> OK")));
  EXPECT_THAT(evidence, Not(Contains(HasSubstr("progress"))));
}

TEST_F(HistoryOfALock, AHolderThatDeletesItsOwnLockIsNotAdvisedToUseAnotherToken) {
  diagnose("belief-exclusion", R"(
time.sleep(0 if me == "client-1" else 0.2)
acquire("job", "PX", 9000)
say("holds")
time.sleep(1)
redis("EVAL", "redis.call('DEL', KEYS[1]) return 1", 1, "job")
time.sleep(2)
say("releases")
)");
  EXPECT_EQ(diagnosis.mechanism, "own-release");
  EXPECT_THAT(diagnosis.fix.text, Not(HasSubstr("token")));
}

TEST_F(HistoryOfALock, AWriteOverAnotherClientsLockIsNotCalledARelease) {
  diagnose("belief-exclusion", R"(
time.sleep(0 if me == "client-1" else 0.2)
redis("SET", "job", me, "PX", 9000)
say("holds")
time.sleep(2)
say("releases")
)");
  EXPECT_THAT(diagnosis.cause, HasSubstr("client-2 overwrote job with SET"));
  EXPECT_THAT(diagnosis.cause, Not(HasSubstr("released")));
}

TEST_F(HistoryOfALock, ARenewalWithANewValueIsNotTheEndOfALease) {
  diagnose("belief-exclusion", R"(
time.sleep(0 if me == "client-1" else 1.5)
redis("SET", "job", me + "-first")
say("holds")
time.sleep(1)
redis("SET", "job", me + "-second")
time.sleep(1)
say("releases")
)");
  EXPECT_THAT(diagnosis.cause, HasSubstr("client-2 overwrote job with SET"));
  EXPECT_THAT(diagnosis.fix.text, IsEmpty());
}

TEST_F(HistoryOfALock, ShowsWhatEachPeerHadReceivedBeforeItsHold) {
  scenario.clients = 3;
  scenario.programs.services = {"none"};
  diagnose("belief-exclusion", R"(
wire = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
wire.bind(("", 7000))
while me == "client-3":
    wire.sendto(b"granted", wire.recvfrom(99)[1])
time.sleep(int(me[-1]))
wire.sendto(b"request", ("client-3", 7000))
wire.recv(99)
say("holds")
time.sleep(5)
say("releases")
)");
  for (const char* holder : {"client-1", "client-2"}) {
    EXPECT_THAT(
        evidence,
        Contains(testing::ContainsRegex(std::string("^client-3 sends .*granted.* to ") + holder)));
  }
  EXPECT_THAT(diagnosis.fix.text, IsEmpty());
}

TEST_F(HistoryOfALock, SLOW_NamesTheLibrarysFunctionAndItsCaller) {
  if (!deployment::is_installed("py-spy")) GTEST_SKIP() << "needs py-spy";
  wants_lines = true;
  diagnose("belief-exclusion", installed(R"(def reset():
    send(b"*2", b"$3", b"DEL", b"$3", b"job")
def lock():
    send(b"*3", b"$5", b"SETNX", b"$3", b"job", b"$4", b"mine")
def send(*lines):
    server.sendall(b"".join(line + b"\r\n" for line in lines))
    server.recv(99)
import socket
server = socket.create_connection(("redis", 6379))
)") + R"(
time.sleep(int(me[-1]))
mutex.reset()
mutex.lock()
say("holds")
time.sleep(5)
say("releases")
)");
  const std::vector<CodeExcerpt> code = code_excerpts(diagnosis);
  ASSERT_THAT(code, Not(IsEmpty()));
  EXPECT_EQ(place_of(code[0].line), "mutex.py:2, in reset");
  ASSERT_THAT(code[0].callers, Not(IsEmpty()));
  EXPECT_EQ(code[0].callers.back().text, "mutex.reset()");
}

TEST_F(HistoryOfALock, SLOW_AClientThatWaitsSilentlyShowsItsStack) {
  if (!deployment::is_installed("py-spy")) GTEST_SKIP() << "needs py-spy";
  wants_lines = true;
  scenario.clients = 1;
  diagnose("deadlock-freedom", installed(R"(import threading
pool = threading.Semaphore(1)
def take_connection():
    pool.acquire()
)") + R"(
while True:
    say("wants")
    mutex.take_connection()
    acquire("job", "PX", 500)
    say("holds")
    say("releases")
    time.sleep(1)
)");
  EXPECT_EQ(diagnosis.mechanism, "stopped-asking");
  std::vector<std::string> places;
  for (const CodeExcerpt& one : code_excerpts(diagnosis)) places.push_back(place_of(one.line));
  EXPECT_THAT(places, Contains("mutex.py:4, in take_connection"));
}

}  // namespace
}  // namespace lockstep
