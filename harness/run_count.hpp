#pragma once
// Lets a progress line count runs, however deeply the code that makes them is nested.

#include <atomic>
#include <cstdint>

namespace lockstep {

/// The number of runs that this process has finished.
inline std::atomic<std::uint64_t>& finished_runs() {
  static std::atomic<std::uint64_t> count{0};
  return count;
}

}  // namespace lockstep
