// Calls on shared files appear in the trace, and a fault can be injected between any two of them.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

class SharedFileTrace : public Workers {
 protected:
  /// Runs the script in the shared directory, and checks that tracing does not change the run.
  Outcome run_traced(const std::string& script) {
    const Outcome plain = run_python(R"(
import fcntl
os.chdir("/dev/shm/shared")
def attempt(call, *arguments):
    try:
        return call(*arguments)
    except OSError:
        pass
)" + script);
    Outcome traced = run(scenario, {.trace = true});
    EXPECT_EQ(traced.digest, plain.digest);
    return traced;
  }

  static std::vector<TraceEntry> calls_of(const Outcome& outcome, const std::string& client) {
    std::vector<TraceEntry> calls;
    for (const TraceEntry& entry : outcome.trace.entries) {
      const bool is_own = outcome.trace.nodes.at(entry.node) == client;
      if (entry.kind == TraceKind::disk && is_own) calls.push_back(entry);
    }
    return calls;
  }

  static std::vector<std::string> texts_of(const Outcome& outcome, const std::string& client) {
    std::vector<std::string> texts;
    for (const TraceEntry& entry : calls_of(outcome, client)) texts.push_back(entry.text);
    return texts;
  }
};

TEST_F(SharedFileTrace, ShowsEachChangeOfADirectoryWithItsResult) {
  scenario.clients = 1;
  const Outcome outcome = run_traced(R"(
for _ in range(2):
    attempt(os.mkdir, "d")
    attempt(os.open, "d/a", os.O_WRONLY | os.O_CREAT | os.O_EXCL)
attempt(os.rmdir, "d")
attempt(os.link, "d/a", "b")
attempt(os.rename, "b", "c")
attempt(os.stat, "b")
for _ in range(2):
    attempt(os.unlink, "c")
attempt(os.mkdir, "/tmp/private")
)");
  EXPECT_THAT(texts_of(outcome, "client-1"),
              ElementsAre("mkdir(d) = 0", "open(d/a, O_WRONLY|O_CREAT|O_EXCL) = 3",
                          "mkdir(d) = EEXIST", "open(d/a, O_WRONLY|O_CREAT|O_EXCL) = EEXIST",
                          "rmdir(d) = ENOTEMPTY", "link(d/a, b) = 0", "rename(b, c) = 0",
                          "stat(b) = ENOENT", "unlink(c) = 0", "unlink(c) = ENOENT"));
}

TEST_F(SharedFileTrace, ShowsWhoGotALockAndWhenALockedFileWasClosed) {
  const Outcome outcome = run_traced(R"(
time.sleep(0 if me == "client-1" else 1)
file = os.open("job.lock", os.O_RDWR | os.O_CREAT)
attempt(fcntl.flock, file, fcntl.LOCK_EX | fcntl.LOCK_NB)
attempt(fcntl.lockf, file, fcntl.LOCK_EX | fcntl.LOCK_NB)
time.sleep(2)
os.close(file)
time.sleep(1)
)");
  const std::string open = "open(job.lock, O_RDWR|O_CREAT) = 3";
  EXPECT_THAT(texts_of(outcome, "client-1"),
              ElementsAre(open, "flock(job.lock, LOCK_EX|LOCK_NB) = 0",
                          "fcntl(job.lock, F_SETLK, F_WRLCK) = 0", "close(job.lock) = 0"));
  EXPECT_THAT(texts_of(outcome, "client-2"),
              ElementsAre(open, "flock(job.lock, LOCK_EX|LOCK_NB) = EAGAIN",
                          "fcntl(job.lock, F_SETLK, F_WRLCK) = EAGAIN"));
}

TEST_F(SharedFileTrace, APauseAtTheNthCommandFallsAfterTheNthCall) {
  scenario.clients = 1;
  for (std::uint32_t call = 1; call <= 3; ++call) {
    scenario.faults = {{.kind = "pause",
                        .targets = {"self"},
                        .when = {.step = std::string(command_step), .occurrence = call},
                        .lasts = 5s}};
    const std::vector<TraceEntry> calls = calls_of(run_traced(R"(
file = os.open("job.lock", os.O_RDWR | os.O_CREAT)
fcntl.flock(file, fcntl.LOCK_EX)
os.close(file)
os.unlink("job.lock")
)"),
                                                   "client-1");
    ASSERT_EQ(calls.size(), 4u);
    // close(2) is not intercepted, so it may share a turn with the call before it.
    const std::size_t next = call == 2 ? 3 : call;
    EXPECT_GE(calls[next].at - calls[call - 1].at, 5s) << "after call " << call;
  }
}

}  // namespace
}  // namespace lockstep
