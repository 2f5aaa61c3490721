#pragma once
// The columns of the matrix, and the names by which users select them.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// A fault class, or one of fence-writes, fencing and FIFO (fairness).
struct MatrixColumn {
  std::string code;  // in JSON, file names and data/verdicts/: "G"
  std::string name;  // in text: "pause"
  std::string summary;
  /// The faults of `lockstep list faults` that the column tests.
  std::vector<std::string> faults{};
  std::string former_name{};  // It still selects the column.
};

/// The fault classes in the order of all_fault_classes(), then fencing and fairness.
const std::vector<MatrixColumn>& matrix_columns();

/// The codes of the columns that a column name, a code or a fault name selects.
std::vector<std::string> select_columns(std::string_view word);

/// The values to offer for `matrix --faults`: all column names, then the faults that have a column.
std::vector<std::string> matrix_fault_names();

/// Turns "Rn Fo" into "state-loss, failover".
std::string column_names(const std::string& codes);

}  // namespace lockstep
