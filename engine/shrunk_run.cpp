#include "engine/shrunk_run.hpp"

#include <chrono>

namespace lockstep {

std::optional<ShrunkRun> shrink_run(const Scenario& found, const ShrinkOptions& options) {
  const auto small = shrink(found, options);
  if (!small) return std::nullopt;
  if (options.out_of_time && options.out_of_time()) return ShrunkRun{found, *small, {}};
  return ShrunkRun{found, *small, thresholds_of(small->scenario, small->property)};
}

ShrinkOptions shrinking_within(Duration left) {
  using Clock = std::chrono::steady_clock;
  ShrinkOptions options;
  options.out_of_time = [end = Clock::now() + left] { return Clock::now() >= end; };
  return options;
}

}  // namespace lockstep
