#pragma once
// The built-in values of Fault::kind, for the code that treats some of them specially. The kind
// itself is text, because a plugin can add one.

#include <array>
#include <cstdint>
#include <string_view>

namespace lockstep {

enum class FaultKindId : std::uint8_t {
  gc_pause,
  crash,
  power_loss,
  state_loss,
  clock_jump,
  clock_drift,
  partition,
  delay,
  loss,
  duplicate,
  reorder,
  dead_thread,
  sigterm,
  connection_reset,
  redis_error,
  release_race,
  slow_disk,
  process_pause,
  sql_error,
  http_error,
  disk_error,
  membership
};

/// In the order of FaultKindId.
inline constexpr auto fault_kind_names =
    std::to_array<std::string_view>({"gc-pause",    "crash",
                                     "power-loss",  "state-loss",
                                     "clock-jump",  "clock-drift",
                                     "partition",   "delay",
                                     "loss",        "duplicate",
                                     "reorder",     "dead-thread",
                                     "sigterm",     "connection-reset",
                                     "redis-error", "release-race",
                                     "slow-disk",   "process-pause",
                                     "sql-error",   "http-error",
                                     "disk-error",  "membership"});

constexpr std::string_view name_of(FaultKindId id) {
  return fault_kind_names.at(static_cast<std::size_t>(id));
}

static_assert(name_of(FaultKindId::membership) == fault_kind_names.back());

constexpr bool operator==(std::string_view kind, FaultKindId id) {
  return kind == name_of(id);
}

constexpr bool changes_clock(std::string_view kind) {
  return kind == FaultKindId::clock_jump || kind == FaultKindId::clock_drift;
}

/// Whether the fault waits for a program's next call, and makes that call fail.
constexpr bool fails_a_call(std::string_view kind) {
  return kind == FaultKindId::redis_error || kind == FaultKindId::sql_error ||
         kind == FaultKindId::http_error || kind == FaultKindId::disk_error ||
         kind == FaultKindId::connection_reset;
}

}  // namespace lockstep
