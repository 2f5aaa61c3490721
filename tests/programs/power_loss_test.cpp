// A power loss keeps what Linux with ext4 keeps, and nothing more.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;

class PowerLoss : public PythonNodes {
 protected:
  /// Runs `before` in /tmp/data, cuts the power at `at`, and returns what `after` prints after the
  /// reboot. `write(name, text)` creates a file and returns its descriptor.
  static std::vector<std::string> survivors(const std::string& before, Duration at,
                                            const std::string& after, bool crashes_first = false) {
    Cluster cluster;
    sim::Node& node = add_python(cluster, "node",
                                 R"(
import ctypes, mmap
def write(name, text, flags=os.O_TRUNC):
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags, 0o640)
    os.write(file, text.encode())
    return file
def show(*names): print(*(repr(open(n).read()) if os.path.exists(n) else "gone" for n in names))
is_first = time.time() < 1_700_000_000.9
if is_first: os.mkdir("/tmp/data"); os.sync()
os.chdir("/tmp/data")
exec(r''')" + before + "\n''' if is_first else r'''" +
                                     after + "''')\ntime.sleep(9999)");
    if (crashes_first) cluster.world.call_at(WorldTime(at - 1ms), [&node] { node.kill(); });
    cluster.world.call_at(WorldTime(at), [&node] { node.power_off(); });
    cluster.world.call_at(WorldTime(at + 100s), [&node] { node.start(); });
    cluster.world.run_until(WorldTime(at + 110s));
    EXPECT_EQ(cluster.run.undecided(), "");
    return cluster.output["node"];
  }
};

TEST_F(PowerLoss, KeepsAWriteThatWasMadeDurableInAnyWay) {
  const std::pair<const char*, const char*> ways[] = {
      {"os.write(f, b'new')", "'old'"},
      {"m = mmap.mmap(f, 3); m[:] = b'new'", "'old'"},
      {"os.write(f, b'new'); os.fsync(write('other', ''))", "'old'"},
      {"os.write(f, b'new'); os.fsync(f)", "'new'"},
      {"os.write(f, b'new'); os.fdatasync(f)", "'new'"},
      {"write('file', 'new', os.O_SYNC)", "'new'"},
      {"write('file', 'new', os.O_DSYNC)", "'new'"},
      {"os.pwritev(f, [b'new'], 0, os.RWF_DSYNC)", "'new'"},
      {"m = mmap.mmap(f, 3); m[:] = b'new'; m.flush(); m[:] = b'bad'", "'new'"},
      {"os.write(f, b'new'); os.sync()", "'new'"},
      {"os.write(f, b'new'); ctypes.CDLL(None).syncfs(f)", "'new'"}};
  for (const auto& [way, kept] : ways) {
    const std::string before = "os.fsync(write('file', 'old')); f = os.open('file', os.O_RDWR); ";
    EXPECT_THAT(survivors(before + way, 1s, "show('file')"), ElementsAre(kept)) << way;
  }
}

TEST_F(PowerLoss, KeepsNamesAfterFiveSecondsAndDataAfterThirty) {
  const std::string before = "write('file', 'text')";
  EXPECT_THAT(survivors(before, 4s, "show('file')"), ElementsAre("gone"));
  EXPECT_THAT(survivors(before, 29s, "show('file')"), ElementsAre("''"));
  EXPECT_THAT(survivors(before, 31s, "show('file')"), ElementsAre("'text'"));
}

TEST_F(PowerLoss, DropsOnlyWhatWasWrittenSinceTheLastWriteback) {
  const std::string before = "f = write('log', 'a'); time.sleep(40); os.write(f, b'b')";
  EXPECT_THAT(survivors(before, 45s, "show('log')"), ElementsAre("'a'"));
}

TEST_F(PowerLoss, AlsoDropsTheWritesOfAProcessThatHasCrashedBefore) {
  EXPECT_THAT(survivors("write('file', 'text')", 1s, "show('file')", true), ElementsAre("gone"));
}

TEST_F(PowerLoss, UndoesRecentTruncationsRenamesAndRemovals) {
  const std::string before = R"(
os.mkdir('directory')
for name in 'a', 'b', 'c', 'directory/d': write(name, name)
os.sync()
write('a', '')
write('new', 'new'); os.rename('new', 'b')
os.rename('c', 'moved')
os.unlink('directory/d'); os.rmdir('directory')
)";
  EXPECT_THAT(survivors(before, 1s, "show('a', 'b', 'c', 'directory/d', 'new', 'moved')"),
              ElementsAre("'a' 'b' 'c' 'directory/d' gone gone"));
}

TEST_F(PowerLoss, KeepsAFileThatHasReplacedAnotherWhole) {
  const std::string before =
      "os.fsync(write('state', 'old')); write('next', 'new'); os.rename('next', 'state')";
  EXPECT_THAT(survivors(before, 6s, "show('state')"), ElementsAre("'new'"));
}

TEST_F(PowerLoss, KeepsOwnersModesLinksAndEmptyDirectories) {
  const std::string before = R"(
os.chmod('.', 0o777)
if os.getuid() == 0: os.setuid(65534)
os.mkdir('empty', 0o700); write('file', str(os.getuid())); os.symlink('file', 'link'); os.sync()
)";
  const std::string after = R"(
owner = int(open('link').read())
print([(oct(s.st_mode), s.st_uid == owner) for s in map(os.stat, ['empty', 'file'])])
)";
  EXPECT_THAT(survivors(before, 1s, after), ElementsAre("[('0o40700', True), ('0o100640', True)]"));
}

TEST_F(PowerLoss, LeavesFilesFromBeforeTheRunAsTheyWere) {
  const std::string directory = "/tmp/lockstep-power-loss-" + std::to_string(::getpid());
  std::filesystem::create_directory(directory);
  for (const char* name : {"/untouched", "/rewritten", "/removed"}) {
    std::ofstream(directory + name) << "host";
  }
  const std::string enter = "os.chdir('" + directory + "'); ";
  const std::string before =
      "os.fsync(os.open('.', os.O_RDONLY)); write('rewritten', 'new'); os.unlink('removed')";
  EXPECT_THAT(survivors(enter + before, 1s, enter + "show('untouched', 'rewritten', 'removed')"),
              ElementsAre("'host' 'host' 'host'"));
  std::filesystem::remove_all(directory);
}

TEST_F(PowerLoss, EmptiesMemoryAndRestartsProcessNumbers) {
  const std::string before = R"(
os.fsync(write('/dev/shm/segment', 'text')); os.system('true')
assert ctypes.CDLL(None).shmget(77, 4096, 0o1600) >= 0
)";
  const std::string after =
      "show('/dev/shm/segment'); print(os.getpid(), ctypes.CDLL(None).shmget(77, 0, 0))";
  EXPECT_THAT(survivors(before, 60s, after), ElementsAre("gone", "2 -1"));
}

TEST_F(PowerLoss, NeverUndoesWhatAnotherNodeDidInTheSharedDirectory) {
  Cluster cluster;
  sim::Node& first = add_python(cluster, "first", R"(
os.chdir("/dev/shm/shared")
if not os.path.exists("token"):
    for name in "token", "lock":
        with open(name, "w") as file: file.write("1"); file.flush(); os.fsync(file)
    time.sleep(99)
print(os.listdir("."), open("token").read()))");
  add_python(cluster, "second", R"(
time.sleep(1)
os.chdir("/dev/shm/shared")
os.unlink("lock")
open("token", "w").write("2"))");
  cluster.world.call_at(WorldTime(2s), [&first] { first.power_off(); });
  cluster.world.call_at(WorldTime(3s), [&first] { first.start(); });
  cluster.world.run_until(WorldTime(9s));
  EXPECT_THAT(cluster.output["first"], ElementsAre("['token'] 2"));
}

}  // namespace
}  // namespace lockstep::programs
