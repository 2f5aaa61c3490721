#pragma once
// The columns of the table of libraries. Each shows some of the conditions of `lockstep test`.

#include <string_view>
#include <vector>

#include "findings/fault_table.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

struct FaultColumn {
  std::string_view code;              // the identifier in JSON and file names: "cut"
  std::string_view name;              // the name in text: "partition"
  std::string_view heading;           // completes "what happens when"
  reports::ResponsibleParty party{};  // who must handle a risk
  std::string_view remedy{};

  bool shows(FaultId fault) const { return fault_type(fault).aliases.library_column == code; }
  /// It needs a test of its own, against a cluster.
  bool is_failover() const { return code == "failover"; }
};

using FaultColumns = std::vector<const FaultColumn*>;

const std::vector<FaultColumn>& fault_columns();
/// Accepts a column's code, its name, or the name of a fault that it shows. Otherwise returns null.
const FaultColumn* find_fault_column(std::string_view word);

}  // namespace lockstep
