#include "programs/syscalls/futex.hpp"

#include <linux/futex.h>

#include <cerrno>
#include <climits>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {
namespace {

using Threads = std::vector<std::unique_ptr<Thread>>;

/// The futex that an operation applies to.
struct FutexWord {
  std::uint64_t at = 0;
  std::uint64_t bits = ~0u;
  bool is_private = true;
};

/// The thread that has waited longest for the futex. Processes that share a futex are assumed to
/// map it at the same address, because they come from one fork.
Thread* longest_waiter(Threads& threads, const Thread& waker, const FutexWord& word) {
  Thread* first = nullptr;
  for (const auto& thread : threads) {
    const FutexWait& wait = thread->futex;
    const bool shares = thread->process == waker.process || (!word.is_private && !wait.is_private);
    if (thread->exited || wait.word != word.at || (wait.bits & word.bits) == 0 || !shares) continue;
    if (!first || wait.since < first->futex.since) first = thread.get();
  }
  return first;
}

int wake(Threads& threads, const Thread& waker, const FutexWord& word, int count) {
  int woken = 0;
  for (; woken < count; ++woken) {
    Thread* const first = longest_waiter(threads, waker, word);
    if (!first) break;
    first->futex.word = 0;  // Kernel::wake_ready_threads then resumes the thread.
  }
  return woken;
}

/// FUTEX_REQUEUE: wakes `count` waiters, and moves up to `more` others to the futex `to`.
int requeue(Threads& threads, const Thread& waker, const FutexWord& word, int count, int more,
            std::uint64_t to) {
  int moved = wake(threads, waker, word, count);
  for (int each = 0; each < more; ++each, ++moved) {
    Thread* const first = longest_waiter(threads, waker, word);
    if (!first) break;
    first->futex.word = to;
  }
  return moved;
}

Reply report_woken(Kernel& kernel, int count) {
  if (count > 0) kernel.may_wake_others();
  return {count};
}

bool has_timeout(int operation) {
  return operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET;
}

}  // namespace

void wake_futex(Threads& threads, const Thread& thread, std::uint64_t word) {
  wake(threads, thread, {word, ~0u, true}, INT_MAX);
}

namespace calls {

std::optional<Reply> futex_now(Kernel& kernel, Thread& thread) {
  const int operation = thread.integer(1) & FUTEX_CMD_MASK;
  const auto count = thread.integer(2);
  FutexWord word{thread.argument(0), ~0u, (thread.integer(1) & FUTEX_PRIVATE_FLAG) != 0};
  const auto value = [&] { return thread.peek<std::int32_t>(word.at); };
  if (has_timeout(operation)) {
    if (value() != count) return failed(EAGAIN);
    return std::nullopt;
  }
  switch (operation) {
    case FUTEX_WAKE_BITSET: word.bits = thread.argument(5); [[fallthrough]];
    case FUTEX_WAKE: return report_woken(kernel, wake(kernel.threads(), thread, word, count));
    case FUTEX_CMP_REQUEUE:
      if (value() != thread.integer(5)) return failed(EAGAIN);
      [[fallthrough]];
    case FUTEX_REQUEUE:
      return report_woken(kernel, requeue(kernel.threads(), thread, word, count, thread.integer(3),
                                          thread.argument(4)));
    // libc then reports priority inheritance as unsupported.
    default: return kernel.refuse(thread, ENOSYS);
  }
}

Task<Reply> futex(Kernel& kernel, Thread& thread) {
  const std::optional<Reply> at_once = futex_now(kernel, thread);
  if (at_once) co_return *at_once;
  const int how = thread.integer(1);
  const bool is_absolute = (how & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
  Deadline deadline = never;
  if (thread.argument(3) != 0) {
    const Duration length = to_duration(thread.peek<timespec>(thread.argument(3)));
    const bool wall = (how & FUTEX_CLOCK_REALTIME) != 0;
    deadline = kernel.clocks().deadline_after(length);
    if (is_absolute) {
      deadline = kernel.clocks().deadline_at(wall ? CLOCK_REALTIME : CLOCK_MONOTONIC, length);
    }
  }
  thread.futex.word = thread.argument(0);
  thread.futex.bits = is_absolute ? thread.argument(5) : ~0u;
  thread.futex.is_private = (how & FUTEX_PRIVATE_FLAG) != 0;
  thread.futex.since = kernel.next_wait();
  thread.ready = [&thread] { return thread.futex.word == 0; };
  const bool woken = co_await kernel.wait_until(thread, deadline);
  thread.futex.word = 0;
  co_return woken ? Reply() : failed(ETIMEDOUT);
}

}  // namespace calls
}  // namespace lockstep::programs
