#include "harness/assess/plan/matrix_runs.hpp"

#include <algorithm>

#include "backends/backend.hpp"
#include "checker/violation.hpp"
#include "harness/matrix/cell.hpp"

namespace lockstep::assess {
namespace {

const ExpectedRow* expected_row_of(const DrawOptions& options) {
  const auto row = std::ranges::find(expected_verdicts(), options.base.lock, &ExpectedRow::lock);
  return row == expected_verdicts().end() ? nullptr : &*row;
}

const std::string& cell_in(const ExpectedRow& row, std::string_view column) {
  return row.cells.at(
      static_cast<std::size_t>(find_fault_class(column) - all_fault_classes().data()));
}

}  // namespace

std::optional<MatrixRun> first_matrix_run(const DrawOptions& options, std::string_view column) {
  const ExpectedRow* const row = expected_row_of(options);
  const bool has_own_settings =
      std::ranges::count(options.given, "resource") < std::ssize(options.given);
  if (row == nullptr || column.empty() || has_own_settings) return std::nullopt;
  const Correction* const correction = row->correction_on(column);
  const std::string& expected =
      correction == nullptr ? cell_in(*row, column) : correction->expected;
  // Another resource may prevent the failure, so the search for it must end soon.
  constexpr std::uint64_t seeds_with_other_resource = 8;
  MatrixRun run{
      .column = column,
      .last_seed = options.given.empty() ? MatrixOptions().hunt : seeds_with_other_resource,
      .awaits_overlap = expected.find_first_of("Vvb") != std::string::npos,
      .awaits_deadlock = expected.find('L') != std::string::npos};
  if (const std::uint64_t known = row->first_seed(std::string(column)); known != 0)
    run.seed = run.last_seed = known;
  if (!run.awaits_overlap && !run.awaits_deadlock) return std::nullopt;
  return run;
}

std::optional<MatrixRun> next_matrix_run(MatrixRun run, const Outcome& outcome) {
  for (const char* property : {"belief-exclusion", "effect-exclusion", "no-lost-update"})
    run.awaits_overlap &= violation_of(outcome, property) == nullptr;
  // A deadlock is a bug, which outranks the rest.
  const bool is_shown = violation_of(outcome, "deadlock-freedom") != nullptr ||
                        (!run.awaits_overlap && !run.awaits_deadlock);
  if (is_shown || run.seed++ == run.last_seed) return std::nullopt;
  return run;
}

Scenario scenario_of(const MatrixRun& run, const DrawOptions& options) {
  const ExpectedRow& row = *expected_row_of(options);
  return aimed_scenario(*find_backend(row.lock), *find_fault_class(run.column),
                        options.given.empty() ? row.resource : options.base.resource, run.seed,
                        circumstances_of(row, cell_in(row, run.column)));
}

}  // namespace lockstep::assess
