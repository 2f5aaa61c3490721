#pragma once
// The kinds of failure that the events of real programs can show.

#include <cstdint>

namespace lockstep {

/// What went wrong.
enum class Anomaly : std::uint8_t {
  unknown,
  lost_update,
  double_insert,
  stale_cache,
  write_skew,
  check_then_act,
  double_use,
  file_race,  // in a store that shows neither tables nor rows
  write_order,
  read_skew,
  dependency_cycle,
  interrupted_job,
  repeated_side_effect,
  unknown_outcome,
  false_success,
  lost_write,
  two_holders,
  deadlock,
  starvation
};

}  // namespace lockstep
