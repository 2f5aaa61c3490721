#pragma once
// The columns of the table of libraries. Each shows some of the conditions of `lockstep test`.

#include <string_view>
#include <vector>

#include "core/fault_table.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

struct FaultColumn {
  std::string_view name;              // of its fault: "partition"
  std::string_view heading;           // completes "what happens when"
  reports::ResponsibleParty party{};  // who must handle a risk
  std::string_view remedy{};
  std::string_view similar{};  // another fault that it shows

  bool shows(std::string_view fault) const {
    return fault == name || (!fault.empty() && fault == similar);
  }
  /// It needs a test of its own, against a cluster.
  bool is_failover() const { return name == name_of(FaultId::failover); }
};

using FaultColumns = std::vector<const FaultColumn*>;

const std::vector<FaultColumn>& fault_columns();
/// The column that shows the fault with this name, or null.
const FaultColumn* find_fault_column(std::string_view word);

}  // namespace lockstep
