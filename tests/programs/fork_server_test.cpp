// A program that is forked from a snapshot must behave exactly like a freshly started one.
#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>
#include <thread>

#include "tests/programs/cluster.hpp"

namespace lockstep::programs {
namespace {

using Lines = std::vector<std::string>;

/// Runs Python as workers run it. With a random hash seed, it could not be forked. Without HOME, it
/// would open a socket at once to look up the user's home directory.
std::vector<std::string> python(const std::string& option, const std::string& what) {
  std::vector<std::string> words{"/usr/bin/env", "PYTHONHASHSEED=0", "HOME=/", "/usr/bin/python3"};
  if (!option.empty()) words.push_back(option);
  words.push_back(what);
  return words;
}

/// The lines that this Python code prints in a node.
Lines output_of(const std::string& code, std::uint64_t seed = 1) {
  Cluster cluster(quick_network(seed));
  cluster.add("python", python("-c", code));
  cluster.world.run_until(WorldTime(60s));
  EXPECT_EQ(cluster.run.undecided(), "");
  return cluster.output["python"];
}

/// Like `output_of`, but in a new thread, which has no snapshot from an earlier run.
Lines fresh_output_of(const std::string& code, std::uint64_t seed = 1) {
  Lines output;
  std::thread([&] { output = output_of(code, seed); }).join();
  return output;
}

class ForkedProgram : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    LOCKSTEP_NEEDS_A_DISK();
    if (::access("/usr/bin/python3", X_OK) != 0) GTEST_SKIP() << "needs Debian's python3";
  }
};

TEST_F(ForkedProgram, PrintsTheSameAsAFreshStart) {
  const std::string code = R"(
import os, random, socket, time, uuid
began = time.time_ns(), time.monotonic_ns()
print("begins")
print(began, time.time_ns(), time.monotonic_ns(), os.getpid(), os.getppid())
print(random.random(), os.urandom(8).hex(), uuid.uuid4(), uuid.uuid1(), socket.gethostname())
os.system("echo $$"))";
  for (const std::uint64_t seed : {7u, 8u, 7u}) {
    const Lines first = fresh_output_of(code, seed);
    EXPECT_EQ(first.size(), 4u);
    EXPECT_EQ(output_of(code, seed), first) << seed;
  }
}

TEST_F(ForkedProgram, IsNotUsedIfTheStartupConsumedRandomBytes) {
  for (const char* draw : {"random.random()", "os.urandom(8).hex()", "os.urandom(2496).hex()"}) {
    const std::string code = std::string("import os, random\ndrawn = ") + draw + "\nprint(drawn)";
    EXPECT_NE(output_of(code, 7), output_of(code, 8)) << draw;
    EXPECT_EQ(output_of(code, 8), fresh_output_of(code, 8)) << draw;
  }
}

TEST_F(ForkedProgram, SeesNoFileOfTheLastRun) {
  for (const char* path : {"left", "/tmp/left", "/dev/shm/left", "/dev/shm/shared/left"}) {
    const std::string code = std::string("import os\nprint('begins')\nprint(os.path.exists('") +
                             path + "'))\nopen('" + path + "', 'w').write('text')";
    for (int run = 0; run < 3; ++run) {
      EXPECT_THAT(output_of(code), testing::ElementsAre("begins", "False")) << path;
    }
  }
}

TEST_F(ForkedProgram, DoesNotSkipEffectsOnTheSharedDirectory) {
  const std::string code = R"(
import os
try:
  os.mkdir("/dev/shm/shared/lock")
  print("in", os.path.exists("/dev/shm/shared/lock"))
except FileExistsError:
  print("out"))";
  for (int run = 0; run < 3; ++run) {
    Cluster cluster;
    for (const char* name : {"ann", "bob"}) cluster.add(name, python("-c", code));
    cluster.world.run_until(WorldTime(60s));
    EXPECT_THAT((std::vector{cluster.output["ann"], cluster.output["bob"]}),
                testing::UnorderedElementsAre(Lines{"in True"}, Lines{"out"}))
        << run;
  }
}

TEST_F(ForkedProgram, FindsNoMessageQueueOfTheLastRun) {
  const std::string code = R"(
import ctypes, os
print("begins")
made = ctypes.CDLL(None).mq_open(b"/left", os.O_CREAT | os.O_EXCL | os.O_RDWR, 0o600, None)
print(made >= 0))";
  for (int run = 0; run < 3; ++run)
    EXPECT_THAT(output_of(code), testing::ElementsAre("begins", "True"));
}

TEST_F(ForkedProgram, IsNotUsedAfterTheScriptChanges) {
  const std::string file = testing::TempDir() + "changes.py";
  for (const char* word : {"first", "second"}) {
    std::ofstream(file) << "word = '" << word << "'\nprint(word)\n";
    Cluster cluster;
    cluster.add("python", python("", file));
    cluster.world.run_until(WorldTime(1s));
    EXPECT_THAT(cluster.output["python"], testing::ElementsAre(word));
  }
}

TEST_F(ForkedProgram, ReadsItsLibrariesOnceForAllRuns) {
  const std::string library = testing::TempDir() + "library";
  const std::string code = "word = open('" + library + "').read()\nprint(word)";
  for (const char* word : {"first", "second"}) {
    std::ofstream(library) << word;
    EXPECT_THAT(output_of(code), testing::ElementsAre("first"));
    EXPECT_THAT(fresh_output_of(code), testing::ElementsAre(word));
  }
}

TEST_F(ForkedProgram, RestartsAfterACrash) {
  Lines first;
  for (int run = 0; run < 3; ++run) {
    Cluster cluster;
    sim::Node& node = cluster.add("python", python("-c", R"(
import os, time
print(os.getpid(), time.monotonic())
time.sleep(9))"));
    cluster.world.call_at(WorldTime(2s), [&] { node.kill(); });
    cluster.world.call_at(WorldTime(3s), [&] { node.start(); });
    cluster.world.run_until(WorldTime(20s));
    EXPECT_EQ(cluster.output["python"].size(), 2u);
    if (run == 0) first = cluster.output["python"];
    EXPECT_EQ(cluster.output["python"], first);
  }
}

}  // namespace
}  // namespace lockstep::programs
