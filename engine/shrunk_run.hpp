#pragma once
// Shrinks a violation, and measures how large its faults must be.

#include <optional>
#include <vector>

#include "harness/analysis/thresholds.hpp"
#include "harness/shrink.hpp"

namespace lockstep {

struct ShrunkRun {
  Scenario found;
  Shrunk small;
  std::vector<Threshold> thresholds;
};

/// Nothing when the Scenario violates nothing, or not that property.
std::optional<ShrunkRun> shrink_run(const Scenario& found, const ShrinkOptions& options);

/// Lasts for the given amount of real time, starting now.
ShrinkOptions shrinking_within(Duration left);

}  // namespace lockstep
