#include "cli/commands/matrix_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "harness/matrix/columns.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

/// Every lock has the same results, in the first columns of the matrix.
reports::MatrixPage uniform_matrix(int locks, const std::vector<std::string>& codes) {
  reports::MatrixPage matrix;
  reports::MatrixPageRow row;
  for (const std::string& code : codes) {
    const MatrixColumn& column = matrix_columns()[matrix.columns.size()];
    matrix.columns.push_back({column.name, column.summary});
    row.cells.push_back({code, code, "", true, false, true, 10, 8, ""});
  }
  for (int i = 1; i <= locks; ++i) {
    row.lock = "lock-" + std::to_string(i);
    matrix.rows.push_back(row);
  }
  return matrix;
}

std::string printed_matrix(const reports::MatrixPage& matrix, ExitCode code = ExitCode::met,
                           bool verbose = false) {
  std::ostringstream unused;
  Terminal terminal{unused, unused};
  return matrix_text(matrix, code, {.terminal = terminal, .verbose = verbose});
}

TEST(MatrixText, HasAColumnPerLockForUpToFourLocks) {
  expect_golden("cli/matrix/by_fault",
                printed_matrix(uniform_matrix(4, {".", "V", "v", "L", "-"})));
}

TEST(MatrixText, HasARowPerLockForManyLocksAndFewFaults) {
  expect_golden("cli/matrix/by_lock", printed_matrix(uniform_matrix(5, {".", "VL", "b"})));
}

TEST(MatrixText, GroupsFaultsByResultIfNoTableFits) {
  expect_golden("cli/matrix/by_result", printed_matrix(uniform_matrix(5, {".", "V", "V", "."})));
}

TEST(MatrixText, ExplainsUnexpectedInconclusiveAndMissingResults) {
  reports::MatrixPage matrix = uniform_matrix(1, {".", "V", "."});
  std::vector<reports::MatrixPageCell>& cells = matrix.rows[0].cells;
  cells[0].enough = false;
  cells[0].why = "The source assumes synchronous replication.";
  cells[1].expected = "l";
  cells[1].agrees = false;
  cells[1].seed = 7;
  cells.pop_back();
  matrix.interrupted = true;
  expect_golden("cli/matrix/marked", printed_matrix(matrix, ExitCode::interrupted, true));
}

}  // namespace
}  // namespace lockstep
