#pragma once
// The safety margin of a risk: how large its fault may be before the lock fails.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "core/fault_table.hpp"
#include "core/time.hpp"

namespace lockstep {

/// The measure of a fault that has a size.
struct FaultScale : FaultMeasure {
  FaultId id{};
  std::string_view kind{};  // of the scenario's faults
};

inline constexpr auto fault_scales = [] {
  std::array<FaultScale, fault_table.size()> scales{};
  std::ranges::transform(fault_table, scales.begin(), [](const FaultType& row) {
    return FaultScale{row.measure, row.id, row.kinds.front()};
  });
  return scales;
}();

/// Returns null for a risk whose fault has no size, such as a failover.
constexpr const FaultScale* scale_of(std::string_view risk) {
  const FaultType* const row = find_fault_type(risk);
  if (row == nullptr || row->measure.size == FaultScale::Size::none) return nullptr;
  return &fault_scales.at(static_cast<std::size_t>(row->id));
}

struct Margin {
  std::int64_t safe = 0;  // the largest size that passed; zero if the smallest one failed too
  Duration work{};        // in each hold of a model; zero if it is the program's own
  Duration lease{};       // zero unless the runs had another one than the tested lock
};

}  // namespace lockstep
