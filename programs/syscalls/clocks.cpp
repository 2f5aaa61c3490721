// Syscalls that read a clock or sleep.
#include "programs/kernel/clocks.hpp"

#include <sys/resource.h>
#include <sys/times.h>

#include <cerrno>

#include "programs/kernel/kernel.hpp"
#include "programs/kernel/spin_loop.hpp"

namespace lockstep::programs::calls {
namespace {

/// Linux's default timer slack, which lengthens every sleep (PR_SET_TIMERSLACK in prctl(2)).
constexpr Duration timer_slack = 50us;

Task<Reply> sleep_until(Kernel& kernel, Thread& thread, Deadline deadline, std::uint64_t left_at) {
  thread.ready = [] { return false; };
  (void)co_await kernel.wait_until(thread, deadline);
  if (thread.interrupted && left_at != 0) {
    const Duration left = std::get<SteadyTime>(deadline) - kernel.env().steady_now();
    thread.poke(left_at, to_timespec(std::max(left, Duration::zero())));
  }
  co_return Reply();
}

Task<Reply> wait_outside_loop(Kernel& kernel, Thread& thread) {
  constexpr std::size_t most_instructions = 500'000;  // Each one costs several calls of ptrace.
  if (thread.process->spin_instructions > most_instructions) {
    kernel.give_up(thread, "spins too often. Make its loops call sched_yield or sleep");
  }
  thread.ready = [&thread] { return thread.spin_loop->may_end(thread); };
  thread.spin_wait = thread.spin_wait * 3 / 2 + 100us;
  const Deadline deadline =
      thread.spin_loop->may_hold_lock() ? kernel.clocks().deadline_after(thread.spin_wait) : never;
  const bool was_woken = co_await kernel.wait_until(thread, deadline);
  if (was_woken) thread.spin_wait = {};
  co_return Reply();
}

}  // namespace

Reply clock_gettime(Kernel& kernel, Thread& thread) {
  thread.poke(thread.argument(1), to_timespec(kernel.clocks().read(thread.integer(0))));
  return {};
}

Reply gettimeofday(Kernel& kernel, Thread& thread) {
  thread.poke(thread.argument(0), to_timeval(kernel.clocks().read(CLOCK_REALTIME)));
  return {};
}

Reply time(Kernel& kernel, Thread& thread) {
  const std::int64_t seconds = kernel.clocks().read(CLOCK_REALTIME) / 1s;
  thread.poke(thread.argument(0), seconds);
  return {seconds};
}

Reply getrusage(Kernel& kernel, Thread& thread) {
  rusage usage{};
  usage.ru_utime = to_timeval(kernel.clocks().read(CLOCK_PROCESS_CPUTIME_ID));
  usage.ru_maxrss = 32 << 10;  // The real value differs between runs.
  thread.poke(thread.argument(1), usage);
  return {};
}

Reply times(Kernel& kernel, Thread& thread) {
  constexpr Duration tick = 10ms;
  tms spent{};
  spent.tms_utime = kernel.clocks().read(CLOCK_PROCESS_CPUTIME_ID) / tick;
  thread.poke(thread.argument(0), spent);
  return {kernel.clocks().read(CLOCK_MONOTONIC) / tick};
}

Task<Reply> sched_yield(Kernel& kernel, Thread& thread) {
  if (thread.spin_loop) co_return co_await wait_outside_loop(kernel, thread);
  co_await kernel.env().sleep_for(1us);  // Let other threads run.
  co_return Reply();
}

Task<Reply> nanosleep(Kernel& kernel, Thread& thread) {
  const Duration length = to_duration(thread.peek<timespec>(thread.argument(0))) + timer_slack;
  return sleep_until(kernel, thread, kernel.clocks().deadline_after(length), thread.argument(1));
}

Task<Reply> clock_nanosleep(Kernel& kernel, Thread& thread) {
  const Duration length = to_duration(thread.peek<timespec>(thread.argument(2))) + timer_slack;
  if ((thread.argument(1) & TIMER_ABSTIME) == 0) {
    return sleep_until(kernel, thread, kernel.clocks().deadline_after(length), thread.argument(3));
  }
  return sleep_until(kernel, thread, kernel.clocks().deadline_at(thread.integer(0), length), 0);
}

}  // namespace lockstep::programs::calls
