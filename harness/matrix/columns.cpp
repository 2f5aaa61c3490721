#include "harness/matrix/columns.hpp"

#include <algorithm>
#include <sstream>

#include "harness/injection/fault_class.hpp"

namespace lockstep {
namespace {

MatrixColumn fault_column(const char* code, const char* name, std::vector<std::string> faults,
                          const char* former_name = "") {
  return {code, name, std::string(find_fault_class(code)->summary), std::move(faults), former_name};
}

}  // namespace

const std::vector<MatrixColumn>& matrix_columns() {
  static const std::vector<MatrixColumn> columns{
      fault_column("0", "no-fault", {}),
      fault_column("W", "long-work", {}),
      fault_column("G", "pause", {"pause"}, "client-pause"),
      fault_column("C", "client-crash", {"crash"}),
      fault_column("Rf", "server-restart", {"crash", "power-loss"}),
      fault_column("Rn", "state-loss", {"crash", "power-loss", "state-loss"}, "server-state-loss"),
      fault_column("Fo", "failover", {"crash", "power-loss", "partition"}),
      fault_column("J+", "server-clock-forward", {"clock-jump"}),
      fault_column("J-", "server-clock-back", {"clock-jump"}),
      fault_column("Jc", "client-clock-jump", {"clock-jump"}),
      fault_column("d", "small-drift", {"clock-drift"}),
      fault_column("D", "large-drift", {"clock-drift"}),
      fault_column("Ps", "partition", {"partition"}, "client-partition"),
      fault_column("Pa", "one-way-partition", {"partition"}),
      fault_column("S", "message-delay", {"message-delay"}, "slow-network"),
      fault_column("X", "packet-loss", {"packet-loss"}, "loss-with-retry"),
      fault_column("T", "late-reply", {"message-delay"}, "slow-acquire-reply"),
      fault_column("E", "delayed-write", {"message-delay"}),
      {"fence-writes", "fence-writes", "the resource checks fencing tokens on writes"},
      {"fence-all", "fence-all", "the resource checks fencing tokens on reads and writes"},
      {"FIFO", "fairness", "clients get the lock in the order of their requests"},
  };
  return columns;
}

std::vector<std::string> select_columns(std::string_view word) {
  std::vector<std::string> codes;
  for (const MatrixColumn& column : matrix_columns()) {
    const bool tests_fault = std::ranges::count(column.faults, word) > 0;
    const bool is_named = column.name == word || (!word.empty() && column.former_name == word);
    if (column.code == word || is_named || tests_fault) codes.push_back(column.code);
  }
  return codes;
}

std::vector<std::string> matrix_fault_names() {
  std::vector<std::string> names;
  for (const MatrixColumn& column : matrix_columns()) names.push_back(column.name);
  for (const MatrixColumn& column : matrix_columns()) {
    for (const std::string& fault : column.faults) {
      if (std::ranges::count(names, fault) == 0) names.push_back(fault);
    }
  }
  return names;
}

std::string column_names(const std::string& codes) {
  std::istringstream words(codes);
  std::string names;
  for (std::string code; words >> code;) {
    const auto column = std::ranges::find(matrix_columns(), code, &MatrixColumn::code);
    if (!names.empty()) names += ", ";
    names += column == matrix_columns().end() ? code : column->name;
  }
  return names;
}

}  // namespace lockstep
