#pragma once
// Turns the result of a library's test into the cells of its row.

#include "cli/libraries/columns.hpp"
#include "engine/test/test_runner.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

struct TestedCell {
  reports::LibraryCell cell;
  const Outcome* run = nullptr;  // that shows its failure; it belongs to the test
};

/// The cell is `absent` if the test planned nothing for the column.
TestedCell cell_of(const FaultColumn& column, const FinishedTest& test);

/// The earliest notice that a stale holder got in the test's runs.
reports::LossNotice earliest_notice(const FinishedTest& test);

/// What the test says about the library.
TestReport without_bugs_of_servers(TestReport report);

/// The worst damage in a run, its explanation, and when stale holders learned of their loss.
reports::LibraryCell cell_for_outcome(const Outcome& outcome);

}  // namespace lockstep
