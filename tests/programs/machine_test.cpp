// What a program can learn about its machine follows the simulation, and never the host.
#include <gmock/gmock.h>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;

using SimulatedMachine = PythonNodes;

TEST_F(SimulatedMachine, StampsASharedFileWithTheClockOfItsWriter) {
  Cluster cluster;
  sim::Node& writer =
      add_python(cluster, "writer", "time.sleep(2); open('/dev/shm/shared/a', 'w')");
  add_python(cluster, "reader",
             "time.sleep(5); print(round(time.time() - os.stat('/dev/shm/shared/a').st_mtime))");
  cluster.world.call_at(WorldTime(1s), [&writer] { writer.jump_wall(-60s); });
  cluster.world.run_until(WorldTime(9s));
  EXPECT_THAT(cluster.output["reader"], ElementsAre("63"));
}

TEST_F(SimulatedMachine, LooksTheSameInEveryRunOfASeed) {
  const std::string code = R"(
for path in "/tmp/file", "/dev/shm/shared/file": open(path, "w").close()
print(os.stat("/tmp/file").st_ctime_ns, [os.stat(at).st_mtime_ns for at in ("/tmp", "/var/tmp")])
print(os.stat("/dev/shm/shared/file"))
for name in """self/stat 2/stat 2/status 2/statm 2/task/2/stat 2/mountinfo 2/cgroup 1/stat stat
               meminfo uptime cpuinfo""".split():
    print(open("/proc/" + name).read())
print(subprocess.check_output(["ps", "aux"])))";
  const std::vector<std::string> first = run_python(code);
  EXPECT_GT(first.size(), 50u);
  EXPECT_EQ(run_python(code), first);
}

TEST_F(SimulatedMachine, DoesNotShowTheFreeSpaceOfTheHost) {
  EXPECT_THAT(run_python(R"(
for path in "/usr", "/dev/shm/shared":
    print(os.statvfs(path).f_bavail * os.statvfs(path).f_frsize >> 30))"),
              ElementsAre("32", "32"));
}

TEST_F(SimulatedMachine, HasNoDirectoryInWhichAJvmCouldSeeThoseOfTheHost) {
  EXPECT_THAT(run_python(R"(
for call in os.listdir, os.mkdir:
    try: call("/tmp/hsperfdata_root")
    except OSError as error: print(error.strerror))"),
              ElementsAre("Read-only file system", "Read-only file system"));
}

TEST_F(SimulatedMachine, ListsNoProcessButItsOwn) {
  const std::string code = R"(
time.sleep(1)
print([name for name in os.listdir("/proc") if name.isdigit()], os.path.exists("/proc/32000")))";
  for (int run = 0; run < 2; ++run) {
    Cluster cluster;
    cluster.add("python", {"/usr/bin/env", "PYTHONHASHSEED=0", "HOME=/", "/usr/bin/python3", "-c",
                           "import os, time" + code});
    cluster.world.run_until(WorldTime(9s));
    EXPECT_THAT(cluster.output["python"], ElementsAre("['1', '2'] False"));
  }
}

constexpr const char* timerfd_prelude = R"(
import ctypes, struct
libc = ctypes.CDLL(None)
def timerfd(clock, flags, first, interval):
    timer = libc.timerfd_create(clock, 0)
    libc.timerfd_settime(timer, flags, struct.pack("qqqq", interval, 0, first, 0), None)
    return timer
)";

TEST_F(SimulatedMachine, CountsTheTicksOfATimerDuringAPause) {
  Cluster cluster;
  sim::Node& node = add_python(cluster, "node", std::string(timerfd_prelude) + R"(
timer = timerfd(time.CLOCK_MONOTONIC, 0, 1, 1)
time.sleep(10.5)
print(struct.unpack("Q", os.read(timer, 8))[0]))");
  cluster.world.call_at(WorldTime(2500ms), [&node] { node.pause(); });
  cluster.world.call_at(WorldTime(7700ms), [&node] { node.resume(); });
  cluster.world.run_until(WorldTime(20s));
  EXPECT_THAT(cluster.output["node"], ElementsAre("10"));
}

TEST_F(SimulatedMachine, CancelsATimerThatAskedForItWhenTheClockIsSet) {
  Cluster cluster;
  sim::Node& node = add_python(cluster, "node", std::string(timerfd_prelude) + R"(
absolute_and_cancel_on_set = 3
try: os.read(timerfd(time.CLOCK_REALTIME, absolute_and_cancel_on_set, int(time.time()) + 60, 0), 8)
except OSError as error: print(error.strerror, now()))");
  cluster.world.call_at(WorldTime(2500ms), [&node] { node.jump_wall(1s); });
  cluster.world.run_until(WorldTime(99s));
  EXPECT_THAT(cluster.output["node"], ElementsAre("Operation canceled 2"));
}

}  // namespace
}  // namespace lockstep::programs
