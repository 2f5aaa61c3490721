#include "harness/isolation/rewind.hpp"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <cstring>
#include <map>
#include <string>
#include <vector>

#include "core/sanitized.hpp"

namespace lockstep {
namespace {

/// What a child of the test shares with it: its rounds are made on another stack than the
/// rewinding.
struct Rounds {
  Rewind rewind;
  ucontext_t outside;
  ucontext_t round;
  void (*deed)();
  char* round_stack;
  int made;
  bool kept;
  alignas(16) char outside_stack[1 << 17];
};
constexpr std::size_t round_stack_size = 1 << 20;
constexpr int all_rounds = 5;
Rounds* rounds = nullptr;

void one_after_the_other() {
  rounds->kept = rounds->rewind.keep();
  if (!rounds->kept) _exit(0);
  for (; rounds->made < all_rounds; ++rounds->made) {
    rounds->rewind.back();
    getcontext(&rounds->round);
    rounds->round.uc_stack.ss_sp = rounds->round_stack;
    rounds->round.uc_stack.ss_size = round_stack_size;
    rounds->round.uc_link = &rounds->outside;
    makecontext(&rounds->round, rounds->deed, 0);
    swapcontext(&rounds->outside, &rounds->round);
  }
  _exit(0);
}

/// Makes `deed` some times in a child, each from the same memory. It says by _exit(1) that it found
/// traces of an earlier one.
void expect_no_traces(void (*deed)()) {
  if (LOCKSTEP_SANITIZED) GTEST_SKIP() << "sanitizers keep books of all memory";
  rounds = static_cast<Rounds*>(map_kept(sizeof(Rounds)));
  ASSERT_NE(rounds, nullptr);
  rounds->deed = deed;
  const pid_t child = fork();
  if (child == 0) {
    rounds->round_stack = new char[round_stack_size];
    getcontext(&rounds->outside);
    rounds->outside.uc_stack.ss_sp = rounds->outside_stack;
    rounds->outside.uc_stack.ss_size = sizeof(rounds->outside_stack);
    makecontext(&rounds->outside, one_after_the_other, 0);
    setcontext(&rounds->outside);
  }
  int status = 0;
  waitpid(child, &status, 0);
  EXPECT_TRUE(rounds->kept);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(rounds->made, all_rounds);
  munmap(rounds, sizeof(Rounds));
}

int variable = 7;
thread_local int of_the_thread = 7;
std::map<int, std::string>& on_the_heap = *new std::map<int, std::string>{{7, "seven"}};
void* mapped = nullptr;

TEST(Rewind, UndoesWhatWasWrittenToVariables) {
  expect_no_traces([] {
    if (variable++ != 7 || of_the_thread++ != 7) _exit(1);
  });
}

TEST(Rewind, UndoesWhatWasWrittenToTheHeap) {
  expect_no_traces([] {
    if (on_the_heap.size() != 1 || on_the_heap[7] != "seven") _exit(1);
    on_the_heap[7] = "eight";
    for (int i = 0; i < 10'000; ++i) on_the_heap[i] += std::string(100, 'x');
  });
}

TEST(Rewind, UnmakesAStaticThatWasMade) {
  expect_no_traces([] {
    static bool made_now = false;
    static const std::vector<int> once = [] {
      made_now = true;
      return std::vector<int>(100'000, 1);
    }();
    if (!made_now || once.size() != 100'000) _exit(1);
  });
}

TEST(Rewind, UnmapsWhatWasMapped) {
  expect_no_traces([] {
    constexpr std::size_t size = std::size_t{64} << 20;
    if (mapped != nullptr) _exit(1);
    // NOLINTNEXTLINE(performance-no-int-to-ptr): an address where nothing is
    void* const wished = reinterpret_cast<void*>(std::uintptr_t{0x10000000000});
    mapped = mmap(wished, size, PROT_READ | PROT_WRITE,
                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
    if (mapped != wished) _exit(1);
    std::memset(mapped, 1, 1 << 20);
  });
}

}  // namespace
}  // namespace lockstep
