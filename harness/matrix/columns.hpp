#pragma once
// The columns of the matrix, and the names by which users select them.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// A fault class, or a test of fencing or fairness.
struct MatrixColumn {
  std::string name;
  std::string summary;
  std::string fault{};  // the name of the fault that it tests, if it tests only one

  bool is_selected_by(std::string_view word) const {
    return word == name || (!word.empty() && word == fault);
  }
};

/// The fault classes in the order of all_fault_classes(), then fencing and fairness.
const std::vector<MatrixColumn>& matrix_columns();

/// The words that select a column.
std::vector<std::string> matrix_fault_names();

}  // namespace lockstep
