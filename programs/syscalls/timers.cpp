// Syscalls that create, set and read timers.
#include "programs/kernel/timers.hpp"

#include <signal.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include <cerrno>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// The ID of the one timer that setitimer and alarm share. IDs from timer_create start at 1.
constexpr std::uint64_t itimer_id = 0;

itimerspec to_spec(const itimerval& set) {
  return {to_timespec(to_duration(set.it_interval)), to_timespec(to_duration(set.it_value))};
}
itimerval to_val(const itimerspec& set) {
  return {to_timeval(to_duration(set.it_interval)), to_timeval(to_duration(set.it_value))};
}

Timer& alarm_of(Kernel& kernel, const Thread& thread) {
  Timer* const found = kernel.timers().find(*thread.process, itimer_id);
  if (found) return *found;
  Timer timer;
  timer.process = thread.process;
  timer.signal = SIGALRM;
  return kernel.timers().add(std::move(timer));
}

Timer* timer_at(Kernel& kernel, const Thread& thread) {
  return kernel.timers().find(thread.borrow(thread.integer(0)));
}

}  // namespace

Reply setitimer(Kernel& kernel, Thread& thread) {
  if (thread.integer(0) != ITIMER_REAL) return {};  // CPU-time timers never expire.
  Timer& timer = alarm_of(kernel, thread);
  const itimerval before = to_val(kernel.timers().left(timer));
  kernel.timers().arm(timer, to_spec(thread.peek<itimerval>(thread.argument(1))), false);
  thread.poke(thread.argument(2), before);
  return {};
}

Reply getitimer(Kernel& kernel, Thread& thread) {
  const bool real = thread.integer(0) == ITIMER_REAL;
  const itimerspec left = real ? kernel.timers().left(alarm_of(kernel, thread)) : itimerspec();
  thread.poke(thread.argument(1), to_val(left));
  return {};
}

Reply alarm(Kernel& kernel, Thread& thread) {
  Timer& timer = alarm_of(kernel, thread);
  const Duration left = to_duration(kernel.timers().left(timer).it_value);
  kernel.timers().arm(timer, {{}, {static_cast<time_t>(thread.argument(0) & ~0u), 0}}, false);
  return {(left + 999ms) / 1s};
}

Reply timer_create(Kernel& kernel, Thread& thread) {
  Timer timer;
  timer.process = thread.process;
  timer.clock = thread.integer(0);
  timer.signal = SIGALRM;
  timer.id = 1;
  while (kernel.timers().find(*thread.process, timer.id)) ++timer.id;
  timer.value = timer.id;
  if (thread.argument(1) != 0) {
    const auto event = thread.peek<sigevent>(thread.argument(1));
    timer.signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    timer.value = reinterpret_cast<std::uint64_t>(event.sigev_value.sival_ptr);
    if (event.sigev_notify == SIGEV_THREAD_ID) {
      const int wanted = event._sigev_un._tid;
      for (const auto& each : kernel.threads()) {
        if (!each->exited && node_pid_of(each->tid) == wanted) timer.thread = each->tid;
      }
    }
  }
  thread.poke(thread.argument(2), static_cast<int>(timer.id));
  kernel.timers().add(std::move(timer));
  return {};
}

Reply timer_settime(Kernel& kernel, Thread& thread) {
  Timer* const timer = kernel.timers().find(*thread.process, thread.argument(0));
  if (!timer) return failed(EINVAL);
  const itimerspec before = kernel.timers().left(*timer);
  const auto set = thread.peek<itimerspec>(thread.argument(2));
  kernel.timers().arm(*timer, set, (thread.integer(1) & TIMER_ABSTIME) != 0);
  thread.poke(thread.argument(3), before);
  return {};
}

Reply timer_gettime(Kernel& kernel, Thread& thread) {
  const Timer* const timer = kernel.timers().find(*thread.process, thread.argument(0));
  if (!timer) return failed(EINVAL);
  thread.poke(thread.argument(1), kernel.timers().left(*timer));
  return {};
}

Reply timer_delete(Kernel& kernel, Thread& thread) {
  const Timer* const timer = kernel.timers().find(*thread.process, thread.argument(0));
  if (!timer) return failed(EINVAL);
  kernel.timers().remove(*timer);
  return {};
}

/// An eventfd stands in for the timerfd: reading either returns the count since the last read.
Reply timerfd_create(Kernel& kernel, Thread& thread) {
  const int flags = thread.integer(1);
  Timer timer;
  timer.process = thread.process;
  timer.clock = thread.integer(0);
  timer.event =
      Descriptor(::eventfd(0, EFD_CLOEXEC | ((flags & TFD_NONBLOCK) != 0 ? EFD_NONBLOCK : 0)));
  timer.id = timer_id_of(timer.event);
  const Reply given = kernel.install_descriptor(thread, timer.event, (flags & TFD_CLOEXEC) != 0);
  kernel.timers().add(std::move(timer));
  return given;
}

Reply timerfd_settime(Kernel& kernel, Thread& thread) {
  Timer* const timer = timer_at(kernel, thread);
  if (!timer) return by_kernel;  // Linux reports the error.
  const itimerspec before = kernel.timers().left(*timer);
  clear_expirations(*timer);
  constexpr int cancel_on_set = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;
  timer->cancels_on_clock_set =
      Clocks::is_wall(timer->clock) && (thread.integer(1) & cancel_on_set) == cancel_on_set;
  timer->is_canceled = false;
  const auto set = thread.peek<itimerspec>(thread.argument(2));
  kernel.timers().arm(*timer, set, (thread.integer(1) & TFD_TIMER_ABSTIME) != 0);
  thread.poke(thread.argument(3), before);
  return {};
}

Reply timerfd_gettime(Kernel& kernel, Thread& thread) {
  const Timer* const timer = timer_at(kernel, thread);
  if (!timer) return by_kernel;
  thread.poke(thread.argument(1), kernel.timers().left(*timer));
  return {};
}

}  // namespace lockstep::programs::calls
