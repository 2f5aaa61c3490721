// The part of Kernel that the fault `timer-race` needs: when the program's next timer is due, and a
// call on the shared directory that waits while the other threads run.
#include <algorithm>

#include "programs/kernel/kernel.hpp"
#include "sim/interceptor.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {

std::optional<sim::ProgramTimer> Kernel::next_timer() const {
  // Drivers wake up about ten times a second to look for signals.
  constexpr Duration longest_poll = 150ms;
  SteadyTime next = timers_.next_expiration();
  bool is_of_program = false;
  for (const auto& thread : threads_) {
    const SteadyTime at = thread->times_out_at;
    if (thread->exited || at <= env_.steady_now() || at >= next) continue;
    next = at;
    is_of_program = thread->has_spoken && thread->timeout > longest_poll;
  }
  if (next == SteadyTime::max()) return std::nullopt;
  const sim::Clock& clock = static_cast<const sim::Node&>(env_).clock(ClockKind::steady);
  return sim::ProgramTimer{clock.when(next.time_since_epoch().count()), is_of_program};
}

Task<void> Kernel::wait_while_file_call_is_held(Thread& thread) {
  sim::World& world = node().world();
  for (;;) {
    WorldTime until{};
    for (const auto& interceptor : world.interceptors())
      until = std::max(until, interceptor->holds_file_call_until(node(), thread.serial));
    if (until < world.now() || until == WorldTime{}) co_return;
    // The fault decides at `until`, so the thread must ask after that.
    const SteadyTime next = env_.steady_now() + (until - world.now()) + 1ns;
    co_await run_at(thread, next);
  }
}

}  // namespace lockstep::programs
