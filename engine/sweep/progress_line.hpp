#pragma once
// How far a sweep has come, in one line.

#include <cstdint>
#include <optional>
#include <string>

#include "harness/sweep.hpp"

namespace lockstep {

struct ProgressGoal {
  std::uint64_t runs = 0;            // in all, those of before among them
  std::uint64_t before = 0;          // that were done when this began
  std::optional<Duration> budget{};  // of real time
};

/// "1,200 of 5,000 runs, 950 runs/s, 20 h simulated, belief-exclusion 31, 4 s left".
std::string progress_line(const SweepResult& so_far, const ProgressGoal& goal, Duration passed);

}  // namespace lockstep
