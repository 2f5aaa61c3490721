// What run_program reports about a real program, and that the program leaves nothing behind.
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "tests/programs/cluster.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(RealProgram, EndsWithItsStatusOrItsSignal) {
  LOCKSTEP_NEEDS_PROGRAMS();
  Cluster cluster;
  cluster.add_witness("own", {"say:goodbye", "exit:7"});
  cluster.add("killed", {"/bin/sh", "-c", "kill -9 $$"});
  cluster.world.run_until(WorldTime(1s));
  EXPECT_THAT(cluster.output["own"], ElementsAre("goodbye"));
  EXPECT_THAT(cluster.ended["own"], ElementsAre("exited with code 7"));
  EXPECT_THAT(cluster.ended["killed"], ElementsAre("was killed by signal 9"));
}

TEST(RealProgram, ThatDoesNotExistMakesTheRunInconclusive) {
  LOCKSTEP_NEEDS_PROGRAMS();
  Cluster cluster;
  cluster.add("worker", {"/no/such/program"});
  cluster.world.run_until(WorldTime(1s));
  EXPECT_THAT(cluster.ended["worker"], ElementsAre("undecided"));
  EXPECT_THAT(cluster.run.undecided(), HasSubstr("No such file"));
}

TEST(RealProgram, CanStartChildProcesses) {
  LOCKSTEP_NEEDS_PROGRAMS();
  Cluster cluster;
  cluster.add("shell", {"/bin/sh", "-c",
                        "sleep 5 & sleep 10; echo $(date +%s | cut -c6-); wait; kill $!; echo $?"});
  cluster.world.run_until(WorldTime(60s));
  EXPECT_EQ(cluster.run.undecided(), "");
  EXPECT_THAT(cluster.output["shell"], testing::Contains("00010"));
  EXPECT_THAT(cluster.ended["shell"], ElementsAre("exited with code 0"));
}

TEST(RealProgram, SeesItsNodesHostNameAndPids) {
  LOCKSTEP_NEEDS_PROGRAMS();
  Cluster cluster;
  for (const std::string name : {"client-1", "client-2"}) {
    cluster.add(name, {"/bin/sh", "-c", "echo $(uname -n) $$"});
  }
  cluster.world.run_until(WorldTime(1s));
  EXPECT_THAT(cluster.output["client-1"], ElementsAre("client-1 2"));
  EXPECT_THAT(cluster.output["client-2"], ElementsAre("client-2 2"));
}

/// The number of host processes whose command line contains the text.
int processes_with(const std::string& text) {
  int count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::ifstream file(entry.path() / "cmdline", std::ios::binary);
    std::string line;
    std::getline(file, line);  // The arguments are separated by zeros, with no newline.
    count += line.find(text) != std::string::npos ? 1 : 0;
  }
  return count;
}

std::ptrdiff_t open_files() {
  const std::filesystem::directory_iterator all("/proc/self/fd");
  return std::distance(begin(all), end(all));
}

TEST(RealProgram, IsGoneWhenLockstepWasKilled) {
  LOCKSTEP_NEEDS_PROGRAMS();
  const std::string mark = "marked-" + std::to_string(::getpid());
  int output[2];
  ASSERT_EQ(::pipe(output), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    Cluster cluster;
    cluster.run.on_line = [&](const Line&) {
      (void)!::write(output[1], "!", 1);
      ::pause();  // The program stays blocked in its write.
    };
    cluster.add_witness("worker", {"say:" + mark, "sleep:1000"});
    cluster.world.run_until(WorldTime(1s));
    ::_exit(0);
  }
  char byte = 0;
  ASSERT_EQ(::read(output[0], &byte, 1), 1);
  EXPECT_GT(processes_with(mark), 0);
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  while (processes_with(mark) > 0) ::usleep(1000);
  for (const int end : output) ::close(end);
}

TEST(RealProgram, LeavesNoProcessAndNoFileBehind) {
  LOCKSTEP_NEEDS_PROGRAMS();
  LOCKSTEP_NEEDS_A_DISK();
  const std::string mark = "run-" + std::to_string(::getpid());
  const std::ptrdiff_t before = open_files();
  for (int run = 0; run < 20; ++run) {
    Cluster cluster;
    cluster.add_witness("ends", {"say:" + mark, "write:left-behind:text", "exit:0"});
    cluster.add_witness("goes-on", {"say:" + mark, "echo:7000"});
    cluster.world.run_until(WorldTime(1s));
    EXPECT_LE(processes_with(mark), 3);
  }
  EXPECT_EQ(processes_with(mark), 0);
  EXPECT_EQ(open_files(), before);
  EXPECT_FALSE(std::filesystem::exists("left-behind"));
}

}  // namespace
}  // namespace lockstep::programs
