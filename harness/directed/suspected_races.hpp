#pragma once
// Chooses the units of a busy run whose race may explain its damage, from a serial run of its
// requests. It only decides what is tried first, and every claim rests on the runs.

#include <set>
#include <string>
#include <vector>

#include "harness/directed/orders.hpp"

namespace lockstep::directed {

struct SuspectedRace {
  /// What the serial run says about the stop, from the most to the least promising.
  enum class Promise : std::uint8_t {
    splits_damaged_data,  // It lies between two uses of data that the rival uses too.
    splits_shared_data,
    three_units,
    one_replica,
    other_stop,
    unrelated_units
  };

  Order order;  // It ends with the rivals.
  Promise promise{};
  std::size_t rank = 0;  // among the stops of the same units
};

/// Units with the same statements on the same data are tried once, where they are closest to each
/// other. That includes the last request before a branch changes, such as "sold out".
std::vector<SuspectedRace> suspected_races_in(const Outcome& serial,
                                              const std::set<std::string>& damaged);

}  // namespace lockstep::directed
