// Kills a writer before each of its system calls in turn, and checks what is left.
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <functional>
#include <set>

#include "cli/output/folder.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

enum class TracedEnd : std::uint8_t { killed, finished, not_allowed };

/// Runs `work` in a child process, which may make `calls` system calls before it is killed.
TracedEnd run_for_system_calls(int calls, const std::function<void()>& work) {
  const pid_t child = ::fork();
  if (child == 0) {
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) ::_exit(1);
    ::raise(SIGSTOP);
    work();
    ::_exit(0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  if (!WIFSTOPPED(status)) return TracedEnd::not_allowed;
  for (int stops = 0; stops < 2 * calls; ++stops) {  // each call stops on entry and on exit
    ::ptrace(PTRACE_SYSCALL, child, nullptr, nullptr);
    ::waitpid(child, &status, 0);
    if (!WIFSTOPPED(status)) return TracedEnd::finished;
  }
  ::kill(child, SIGKILL);
  ::waitpid(child, &status, 0);
  return TracedEnd::killed;
}

class KilledWrite : public ScratchFolder {};

TEST_F(KilledWrite, SLOW_LeavesTheOldOrTheNewResultAndEverythingElse) {
  std::set<std::string> results;
  TracedEnd end = TracedEnd::killed;
  for (int calls = 0; end == TracedEnd::killed; ++calls) {
    SCOPED_TRACE(calls);
    std::filesystem::remove_all(path("top"));
    ASSERT_TRUE(write_output(path("top/out"), {{"outcome.json", "old"}, {"report.txt", "old"}}));
    ASSERT_TRUE(write_output(path("top/out/demo"), {{"outcome.json", "nested"}}));
    file("top/out/notes", "mine");
    end = run_for_system_calls(calls, [&] {
      ::_exit(write_output(path("top/out"), {{"outcome.json", "new"}, {"safe.toml", "new"}}) ? 0
                                                                                             : 1);
    });
    if (end == TracedEnd::not_allowed) GTEST_SKIP() << "needs ptrace";
    results.insert(content(path("top/out/outcome.json")) + "," +
                   content(path("top/out/report.txt")) + "," + content(path("top/out/safe.toml")));
    ASSERT_EQ(content(path("top/out/demo/outcome.json")), "nested");
    ASSERT_EQ(content(path("top/out/notes")), "mine");
    ASSERT_TRUE(check_output(path("top/out")));
    ASSERT_TRUE(check_output(path("top")));
  }
  EXPECT_THAT(results, testing::UnorderedElementsAre("old,old,", "new,,new"));
}

}  // namespace
}  // namespace lockstep
