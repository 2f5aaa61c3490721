// Time: what a program reads of it, and how it sleeps.
#include "programs/kernel/clocks.hpp"

#include <sys/resource.h>
#include <sys/times.h>

#include <cerrno>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// What a short sleep takes at least, as prctl(2) has it (PR_SET_TIMERSLACK).
constexpr Duration timer_slack = 50us;

Task<Reply> sleep_until(Kernel& kernel, Thread& thread, Deadline deadline, std::uint64_t left_at) {
  thread.ready = [] { return false; };
  (void)co_await kernel.until(thread, deadline);
  if (thread.interrupted && left_at != 0) {
    const Duration left = std::get<SteadyTime>(deadline) - kernel.env().steady_now();
    thread.poke(left_at, to_timespec(std::max(left, Duration::zero())));
  }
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
  usage.ru_maxrss = 32 << 10;  // what it truly is differs between runs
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

Task<Reply> sched_yield(Kernel& kernel, Thread&) {
  co_await kernel.env().sleep_for(1us);  // others run now
  co_return Reply();
}

Task<Reply> nanosleep(Kernel& kernel, Thread& thread) {
  const Duration length = length_of(thread.peek<timespec>(thread.argument(0))) + timer_slack;
  return sleep_until(kernel, thread, kernel.clocks().after(length), thread.argument(1));
}

Task<Reply> clock_nanosleep(Kernel& kernel, Thread& thread) {
  const Duration length = length_of(thread.peek<timespec>(thread.argument(2))) + timer_slack;
  if ((thread.argument(1) & TIMER_ABSTIME) == 0) {
    return sleep_until(kernel, thread, kernel.clocks().after(length), thread.argument(3));
  }
  return sleep_until(kernel, thread, kernel.clocks().when(thread.integer(0), length), 0);
}

}  // namespace lockstep::programs::calls
