// The seed decides the order of threads and of calls on shared files, so races do occur.
#include <gmock/gmock.h>

#include <set>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

class Races : public PythonNodes {
 protected:
  /// Two nodes run `acquire` at the same instants, 40 times. Counts how often both got the lock.
  static int double_grants(const std::string& acquire, const std::string& release) {
    const std::string code = R"(
import fcntl
os.chdir("/dev/shm/shared")
def acquire():
    try:
)" + acquire + R"(
    except (FileExistsError, BlockingIOError): return False
for round in range(40):
    time.sleep(1 - time.time() % 1)
    held = acquire()
    if not held: continue
    print(round)
    time.sleep(0.5)
    try: )" + release + R"(
    except FileNotFoundError: pass)";
    Cluster cluster;
    for (const char* name : {"ann", "bob"}) add_python(cluster, name, code);
    cluster.world.run_until(WorldTime(60s));
    std::multiset<std::string> grants(cluster.output["ann"].begin(), cluster.output["ann"].end());
    grants.insert(cluster.output["bob"].begin(), cluster.output["bob"].end());
    EXPECT_EQ(std::set(grants.begin(), grants.end()).size(), 40u) << "somebody wins each round";
    return static_cast<int>(grants.size()) - 40;
  }

  /// Two threads run `section` at the same instants. Returns the final count, which should be 100.
  static std::string count_with_threads(const std::string& section, std::uint64_t seed) {
    return run_python(R"(
count, lock = 0, threading.Lock()
def add():
    global count
    seen = count
    os.stat(".")
    count = seen + 1
def work():
    for _ in range(50):
        time.sleep(1 - time.time() % 1)
        )" + section + R"(
threads = [threading.Thread(target=work) for _ in "ab"]
for t in threads: t.start()
for t in threads: t.join()
print(count))",
                      seed)
        .at(0);
  }
};

TEST_F(Races, AChildMayEndWhileItsParentWaitsToForkAgain) {
  // The shell has a handler for SIGCHLD, and the left side of each pipe ends at once.
  const std::string code = R"(
pipes = "for i in $(seq 300); do : | :; done; echo finished"
os.execv("/bin/sh", ["sh", "-c", pipes]))";
  EXPECT_THAT(run_python(code), testing::ElementsAre("finished"));
}

TEST_F(Races, TwoNodesCanBothPassACheckBeforeEitherCreatesTheFile) {
  EXPECT_GT(double_grants("        return not os.path.exists('lock') and open('lock', 'w')",
                          "os.unlink('lock')"),
            0);
}

TEST_F(Races, TwoNodesCanBothPassACheckBeforeEitherRenamesItsFile) {
  const std::string acquire = R"(        open(os.environ['NODE'], 'w').close()
        return 'lock' not in os.listdir('.') and not os.rename(os.environ['NODE'], 'lock'))";
  EXPECT_GT(double_grants(acquire, "os.unlink('lock')"), 0);
}

TEST_F(Races, AtomicOperationsOnSharedFilesStayAtomic) {
  EXPECT_EQ(double_grants("        return open('lock', 'x')", "os.unlink('lock')"), 0);
  EXPECT_EQ(double_grants("        return not os.mkdir('lock')", "os.rmdir('lock')"), 0);
  EXPECT_EQ(double_grants("        f = open('lock', 'w'); fcntl.flock(f, fcntl.LOCK_EX | "
                          "fcntl.LOCK_NB); return f",
                          "held.close()"),
            0);
}

TEST_F(Races, AThreadCanRunBetweenTwoStepsOfAnother) {
  EXPECT_LT(std::stoi(count_with_threads("add()", 1)), 100);
  EXPECT_EQ(count_with_threads("with lock: add()", 1), "100");
}

TEST_F(Races, TheOrderOfThreadsDependsOnTheSeedAndOnNothingElse) {
  const std::string code = R"(
order = []
def work(name):
    for _ in range(20):
        time.sleep(1 - time.time() % 1)
        order.append(name)
threads = [threading.Thread(target=work, args=[name]) for name in "abc"]
for t in threads: t.start()
for t in threads: t.join()
print("".join(order)))";
  const std::vector<std::string> first = run_python(code, 1);
  EXPECT_EQ(run_python(code, 1), first);
  EXPECT_NE(run_python(code, 2), first);
}

}  // namespace
}  // namespace lockstep::programs
