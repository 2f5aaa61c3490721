#pragma once
// The runs with which `lockstep matrix` shows a failure of a built-in lock. A test repeats them, so
// that both commands give one answer.

#include <optional>
#include <string_view>

#include "core/outcome.hpp"
#include "harness/draw.hpp"

namespace lockstep::assess {

struct MatrixRun {
  std::string_view column;
  std::uint64_t seed = 1;
  std::uint64_t last_seed = 1;
  bool awaits_overlap = false;
  bool awaits_deadlock = false;
};

/// Returns nothing if the cell has no failure, or if the options change more than the resource.
std::optional<MatrixRun> first_matrix_run(const DrawOptions& options, std::string_view column);
/// Returns nothing once the runs have shown all failures of their cell.
std::optional<MatrixRun> next_matrix_run(MatrixRun run, const Outcome& outcome);
Scenario scenario_of(const MatrixRun& run, const DrawOptions& options);

}  // namespace lockstep::assess
