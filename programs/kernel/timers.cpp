#include "programs/kernel/timers.hpp"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {

/// Uses the kernel's number of the eventfd (proc(5), fdinfo), with a bit that no POSIX timer has.
std::uint64_t timer_id_of(const Descriptor& file) {
  std::ifstream info("/proc/self/fdinfo/" + std::to_string(file.number()));
  for (std::string line; std::getline(info, line);) {
    if (line.starts_with("eventfd-id:")) return std::stoull(line.substr(11)) | 1ull << 40;
  }
  return 0;
}

void clear_expirations(const Timer& timer) {
  std::uint64_t count = 1;  // Adding one first keeps the read from blocking.
  (void)!::write(timer.event.number(), &count, sizeof count);
  (void)!::read(timer.event.number(), &count, sizeof count);
}

Timer& Timers::add(Timer timer) {
  std::erase_if(timers_, [](const auto& each) { return each->process->exited && !each->event; });
  return *timers_.emplace_back(std::make_unique<Timer>(std::move(timer)));
}

Timer* Timers::find(const Process& process, std::uint64_t id) const {
  for (const auto& timer : timers_) {
    const bool is_shared = static_cast<bool>(timer->event);  // descriptors outlive a fork
    if (timer->id == id && (is_shared || timer->process == &process)) return timer.get();
  }
  return nullptr;
}

Timer* Timers::find(const Descriptor& file) const {
  const std::uint64_t id = timer_id_of(file);
  const auto found = std::ranges::find(timers_, id, &Timer::id);
  return id == 0 || found == timers_.end() ? nullptr : found->get();
}

SteadyTime Timers::next_expiration() const {
  SteadyTime next = SteadyTime::max();
  for (const auto& timer : timers_) {
    if (!timer->process->exited && !kernel_.clocks().passed(timer->next))
      next = std::min(next, kernel_.clocks().on_steady_clock(timer->next));
  }
  return next;
}

void Timers::on_wall_clock_set() {
  for (const auto& timer : timers_) {
    if (!timer->cancels_on_clock_set) continue;
    timer->is_canceled = true;
    // A sleep brings this onto the node's own schedule, so that it waits for the end of a pause.
    timer->task = wake_reader(*timer);
    timer->task.frame().resume();
  }
}

Task<void> Timers::wake_reader(Timer& timer) {
  co_await kernel_.env().sleep_for(0s);
  expire(timer, 1);
  kernel_.wake_ready_threads();
  if (timer.next != never) co_await run(timer);
}

bool Timers::take_cancellation(const Descriptor& file) {
  if (std::ranges::none_of(timers_, &Timer::is_canceled)) return false;
  Timer* const timer = find(file);
  if (timer == nullptr || !std::exchange(timer->is_canceled, false)) return false;
  clear_expirations(*timer);
  return true;
}

void Timers::remove(const Timer& timer) {
  std::erase_if(timers_, [&](const auto& each) { return each.get() == &timer; });
}

void Timers::arm(Timer& timer, const itimerspec& set, bool absolute) {
  const Duration first = to_duration(set.it_value);
  timer.interval = to_duration(set.it_interval);
  timer.task = Task<void>(nullptr);
  timer.next = never;
  if (first == 0s) return;
  timer.next = absolute ? kernel_.clocks().deadline_at(timer.clock, first)
                        : kernel_.clocks().deadline_after(first);
  timer.task = run(timer);
  timer.task.frame().resume();
}

itimerspec Timers::left(const Timer& timer) const {
  if (timer.next == never) return {};
  const auto* const wall = std::get_if<WallTime>(&timer.next);
  const Duration left = wall ? *wall - kernel_.env().wall_now()
                             : std::get<SteadyTime>(timer.next) - kernel_.env().steady_now();
  return {to_timespec(timer.interval), to_timespec(std::max<Duration>(left, 1ns))};
}

Task<void> Timers::run(Timer& timer) {
  for (;;) {
    co_await kernel_.env().sleep_until(timer.next);
    if (timer.process->exited && !timer.event) co_return;
    const bool again = timer.interval > 0s;
    // After a pause, the periods that have passed count too, and the timer keeps its phase.
    const Duration late = kernel_.env().steady_now() - kernel_.clocks().on_steady_clock(timer.next);
    const std::int64_t count = again ? 1 + std::max(late, Duration::zero()) / timer.interval : 1;
    std::visit([&](auto& next) { next += count * timer.interval; }, timer.next);
    if (!again) timer.next = never;
    expire(timer, static_cast<std::uint64_t>(count));
    kernel_.wake_ready_threads();
    if (!again) co_return;
  }
}

void Timers::expire(Timer& timer, std::uint64_t count) const {
  kernel_.start().note_input("timer", count);
  if (timer.event) {
    (void)!::write(timer.event.number(), &count, sizeof count);
    return;
  }
  siginfo_t what{};
  what.si_code = SI_TIMER;
  what.si_timerid = static_cast<int>(timer.id);
  what.si_ptr = pointer_to(timer.value);
  const int pid = timer.process->pid;
  if (timer.thread != 0) {
    ::syscall(SYS_rt_tgsigqueueinfo, pid, timer.thread, timer.signal, &what);
  } else {
    ::syscall(SYS_rt_sigqueueinfo, pid, timer.signal, &what);
  }
  kernel_.signal_sent();
}

}  // namespace lockstep::programs
