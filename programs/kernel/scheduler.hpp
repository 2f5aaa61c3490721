#pragma once
// How the seed decides which thread runs next. Threads run in the order of simulated time, as if
// each had its own core, so random delays at their syscalls produce the possible interleavings.

#include <optional>

#include "core/random.hpp"
#include "core/time.hpp"

namespace lockstep::programs {

/// The time until a thread that can run does run. It is usually a few microseconds. Sometimes it
/// is much longer, as if the thread had been preempted.
inline Duration draw_scheduling_delay(Random& random, Duration longest_step) {
  constexpr std::uint32_t preemptions_per_million = 125'000;
  const Duration usual = longest_step / 5;
  if (random.chance(preemptions_per_million)) return random.scale_between(usual, longest_step * 50);
  return random.between(1us, usual);
}

/// A pool may get a connection back and lend it again without a syscall in between. So a preempted
/// thread stalls at one of its next clock readings. Go switches goroutines after 10 ms, and may
/// take as long again to notice.
constexpr Duration preemption_time = 25ms;

/// Returns the number of clock readings before the stall, if a thread is preempted after its read.
inline std::optional<std::int64_t> draw_preemption(Random& random) {
  if (random.below(16) != 0) return std::nullopt;
  return static_cast<std::int64_t>(random.below(8));
}

/// The time that a call on the shared directory takes to reach the file server.
inline Duration draw_shared_file_latency(Random& random) {
  return random.scale_between(10us, 1280us);
}

/// The time until a thread that waits for a lock on a shared file tries again. A node is not
/// notified when another node releases the lock, so it polls, as NFS clients do.
inline Duration draw_lock_retry_delay(Random& random) {
  return random.between(5ms, 15ms);
}

}  // namespace lockstep::programs
