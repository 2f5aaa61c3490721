#pragma once
// The built-in values of Fault::kind, for the code that treats some of them specially. The kind
// itself is text, because a plugin can add one.

#include <array>
#include <cstdint>
#include <string_view>

#include "core/fault_table.hpp"

namespace lockstep {

enum class FaultKindId : std::uint8_t {
  pause,
  crash,
  power_loss,
  state_loss,
  clock_jump,
  clock_drift,
  partition,
  message_delay,
  packet_loss,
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
  membership,
  timer_race,
  work_error,
  disconnect,
  sigint,
  time_zone,
  upgrade,
  no_responders,
  lose_message,
  delay_message,
  duplicate_message
};

/// In the order of FaultKindId.
inline constexpr auto fault_kind_names =
    std::to_array<std::string_view>({"pause",         "crash",
                                     "power-loss",    "state-loss",
                                     "clock-jump",    "clock-drift",
                                     "partition",     "message-delay",
                                     "packet-loss",   "duplicate",
                                     "reorder",       "dead-thread",
                                     "sigterm",       "connection-reset",
                                     "redis-error",   "release-race",
                                     "slow-disk",     "process-pause",
                                     "sql-error",     "http-error",
                                     "disk-error",    "membership",
                                     "timer-race",    "work-error",
                                     "disconnect",    "sigint",
                                     "time-zone",     "upgrade",
                                     "no-responders", "lose-message",
                                     "delay-message", "duplicate-message"});

constexpr std::string_view name_of(FaultKindId id) {
  return fault_kind_names.at(static_cast<std::size_t>(id));
}

static_assert(name_of(FaultKindId::duplicate_message) == fault_kind_names.back());

constexpr bool operator==(std::string_view kind, FaultKindId id) {
  return kind == name_of(id);
}

constexpr bool changes_clock(std::string_view kind) {
  return kind == FaultKindId::clock_jump || kind == FaultKindId::clock_drift;
}

/// Whether the fault ends a process, which may or may not clean up first.
constexpr bool ends_process(std::string_view kind) {
  return kind == FaultKindId::crash || kind == FaultKindId::sigterm || kind == FaultKindId::sigint;
}

constexpr bool hits_one_message(std::string_view kind) {
  return kind == FaultKindId::lose_message || kind == FaultKindId::delay_message ||
         kind == FaultKindId::duplicate_message;
}

/// Whether the fault waits for a program's next call, and makes that call fail.
constexpr bool fails_a_call(std::string_view kind) {
  const FaultType* const row = find_fault_type(kind);
  return row != nullptr && row->precondition == Precondition::call_met_it;
}

/// A kind that has one name if it hits a client, and another if it hits a server.
struct NamesByTarget {
  std::string_view kind;
  std::string_view client;
  std::string_view server;
};

inline constexpr NamesByTarget names_by_target[] = {
    {"pause", "pause", "server-pause"},
    {"crash", "client-crash", "server-restart"},
    {"clock-jump", "client-clock-jump", "server-clock-jump"}};

/// The name that users see for a fault of this kind. Most kinds have no other name than their own.
constexpr std::string_view name_of_kind(std::string_view kind, bool hits_client) {
  for (const NamesByTarget& names : names_by_target) {
    if (names.kind == kind) return hits_client ? names.client : names.server;
  }
  return kind;
}

/// The inverse of name_of_kind(). It returns any other text as it is.
constexpr std::string_view kind_named(std::string_view name) {
  for (const NamesByTarget& names : names_by_target) {
    if (names.client == name || names.server == name) return names.kind;
  }
  return name;
}

}  // namespace lockstep
