#include "harness/matrix/columns.hpp"

#include <algorithm>

#include "harness/injection/fault_class.hpp"

namespace lockstep {

const std::vector<MatrixColumn>& matrix_columns() {
  static const std::vector<MatrixColumn> columns = [] {
    std::vector<MatrixColumn> all;
    for (const FaultClass& one : all_fault_classes()) {
      all.push_back(
          {std::string(one.name), std::string(one.summary), std::string(name_of(one.fault))});
    }
    all.push_back({"fence-writes", "the resource checks fencing tokens on writes"});
    all.push_back({"fence-all", "the resource checks fencing tokens on reads and writes"});
    all.push_back({"fairness", "clients get the lock in the order of their requests"});
    return all;
  }();
  return columns;
}

std::vector<std::string> matrix_fault_names() {
  std::vector<std::string> names;
  for (const MatrixColumn& column : matrix_columns()) {
    for (const std::string& word : {column.fault, column.name}) {
      if (!word.empty() && std::ranges::count(names, word) == 0) names.push_back(word);
    }
  }
  return names;
}

}  // namespace lockstep
