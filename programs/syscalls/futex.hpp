#pragma once
// Futexes are simulated completely: Lockstep keeps the wait queues, and Linux never sees the calls.

#include <memory>
#include <vector>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// Wakes all waiters of `word`, which Linux has cleared because `thread` exited.
void wake_futex(std::vector<std::unique_ptr<Thread>>& threads, const Thread& thread,
                std::uint64_t word);

}  // namespace lockstep::programs
