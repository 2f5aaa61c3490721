#pragma once
// What a library's row says besides its cells: risks, margins, fencing tokens and the loss notice.

#include "engine/test/test_runner.hpp"
#include "reports/assess/library_table.hpp"

namespace lockstep {

/// Adds one of the library's tests, whose cells the row must already have. Where two tests differ,
/// the row keeps the smaller margin and the longer blocked time.
void add_to_summary(const FinishedTest& test, reports::LibraryRow& row);

}  // namespace lockstep
