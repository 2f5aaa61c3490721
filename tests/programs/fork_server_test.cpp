// A program that was started for one run is copied for the next: nobody can tell.
#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>
#include <thread>

#include "tests/programs/stage.hpp"

namespace lockstep::programs {
namespace {

using Lines = std::vector<std::string>;

/// As workers are run. With a hash of its own for each run Python would not be copied, and without
/// a home it looks for one in the network at once.
std::vector<std::string> python(const std::string& option, const std::string& what) {
  std::vector<std::string> words{"/usr/bin/env", "PYTHONHASHSEED=0", "HOME=/", "/usr/bin/python3"};
  if (!option.empty()) words.push_back(option);
  words.push_back(what);
  return words;
}

/// What a node says that runs this Python code.
Lines say(const std::string& code, std::uint64_t seed = 1) {
  Stage stage(quick_network(seed));
  stage.add("python", python("-c", code));
  stage.world.run_until(WorldTime(60s));
  EXPECT_EQ(stage.run.undecided(), "");
  return stage.said["python"];
}

/// The same where nothing was kept of an earlier run.
Lines say_at_first(const std::string& code, std::uint64_t seed = 1) {
  Lines said;
  std::thread([&] { said = say(code, seed); }).join();
  return said;
}

class CopiedProgram : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    LOCKSTEP_NEEDS_A_DISK();
    if (::access("/usr/bin/python3", X_OK) != 0) GTEST_SKIP() << "needs Debian's python3";
  }
};

TEST_F(CopiedProgram, SaysWhatItWouldSayIfItWereStarted) {
  const std::string code = R"(
import os, random, socket, time, uuid
began = time.time_ns(), time.monotonic_ns()
print("begins")
print(began, time.time_ns(), time.monotonic_ns(), os.getpid(), os.getppid())
print(random.random(), os.urandom(8).hex(), uuid.uuid4(), uuid.uuid1(), socket.gethostname())
os.system("echo $$"))";
  for (const std::uint64_t seed : {7u, 8u, 7u}) {
    const Lines first = say_at_first(code, seed);
    EXPECT_EQ(first.size(), 4u);
    EXPECT_EQ(say(code, seed), first) << seed;
  }
}

TEST_F(CopiedProgram, IsNotOneThatDrewByChanceForItself) {
  for (const char* draw : {"random.random()", "os.urandom(8).hex()", "os.urandom(2496).hex()"}) {
    const std::string code = std::string("import os, random\ndrawn = ") + draw + "\nprint(drawn)";
    EXPECT_NE(say(code, 7), say(code, 8)) << draw;
    EXPECT_EQ(say(code, 8), say_at_first(code, 8)) << draw;
  }
}

TEST_F(CopiedProgram, FindsNothingOfWhatTheLastRunHasWritten) {
  for (const char* path : {"left", "/tmp/left", "/dev/shm/left", "/dev/shm/shared/left"}) {
    const std::string code = std::string("import os\nprint('begins')\nprint(os.path.exists('") +
                             path + "'))\nopen('" + path + "', 'w').write('text')";
    for (int run = 0; run < 3; ++run) {
      EXPECT_THAT(say(code), testing::ElementsAre("begins", "False")) << path;
    }
  }
}

TEST_F(CopiedProgram, IsNotOneThatOthersSawBeforeItSpoke) {
  const std::string code = R"(
import os
try:
  os.mkdir("/dev/shm/shared/lock")
  print("in", os.path.exists("/dev/shm/shared/lock"))
except FileExistsError:
  print("out"))";
  for (int run = 0; run < 3; ++run) {
    Stage stage;
    for (const char* name : {"ann", "bob"}) stage.add(name, python("-c", code));
    stage.world.run_until(WorldTime(60s));
    EXPECT_THAT((std::vector{stage.said["ann"], stage.said["bob"]}),
                testing::UnorderedElementsAre(Lines{"in True"}, Lines{"out"}))
        << run;
  }
}

TEST_F(CopiedProgram, FindsNoMessageQueueOfTheLastRun) {
  const std::string code = R"(
import ctypes, os
print("begins")
made = ctypes.CDLL(None).mq_open(b"/left", os.O_CREAT | os.O_EXCL | os.O_RDWR, 0o600, None)
print(made >= 0))";
  for (int run = 0; run < 3; ++run) EXPECT_THAT(say(code), testing::ElementsAre("begins", "True"));
}

TEST_F(CopiedProgram, IsNotOneOfAScriptThatHasChanged) {
  const std::string file = testing::TempDir() + "changes.py";
  for (const char* word : {"first", "second"}) {
    std::ofstream(file) << "word = '" << word << "'\nprint(word)\n";
    Stage stage;
    stage.add("python", python("", file));
    stage.world.run_until(WorldTime(1s));
    EXPECT_THAT(stage.said["python"], testing::ElementsAre(word));
  }
}

TEST_F(CopiedProgram, HasReadItsLibrariesOnceForAllRuns) {
  const std::string library = testing::TempDir() + "library";
  const std::string code = "word = open('" + library + "').read()\nprint(word)";
  for (const char* word : {"first", "second"}) {
    std::ofstream(library) << word;
    EXPECT_THAT(say(code), testing::ElementsAre("first"));
    EXPECT_THAT(say_at_first(code), testing::ElementsAre(word));
  }
}

TEST_F(CopiedProgram, MayDieAndBeStartedAgain) {
  Lines first;
  for (int run = 0; run < 3; ++run) {
    Stage stage;
    sim::Node& node = stage.add("python", python("-c", R"(
import os, time
print(os.getpid(), time.monotonic())
time.sleep(9))"));
    stage.world.call_at(WorldTime(2s), [&] { node.kill(); });
    stage.world.call_at(WorldTime(3s), [&] { node.start(); });
    stage.world.run_until(WorldTime(20s));
    EXPECT_EQ(stage.said["python"].size(), 2u);
    if (run == 0) first = stage.said["python"];
    EXPECT_EQ(stage.said["python"], first);
  }
}

}  // namespace
}  // namespace lockstep::programs
