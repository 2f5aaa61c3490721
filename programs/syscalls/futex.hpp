#pragma once
// Futexes never reach the kernel: who waits for which word is known here.

#include <memory>
#include <vector>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// The kernel cleared `word` as `thread` ended: wakes all that wait for it.
void wake_futex(std::vector<std::unique_ptr<Thread>>& threads, const Thread& thread,
                std::uint64_t word);

}  // namespace lockstep::programs
