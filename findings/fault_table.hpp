#pragma once
// The one table of the faults of `lockstep test`: their names, and what tolerates them.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "core/fault_kinds.hpp"
#include "findings/tolerance.hpp"

namespace lockstep {

enum class FaultId : std::uint8_t {
  pause,
  long_work,
  partition,
  delayed_write,
  late_reply,
  late_release,
  connection_reset,
  packet_loss,
  redis_error,
  sql_error,
  sql_timeout,
  http_error,
  release_race,
  failover,
  server_restart,
  server_pause,
  server_partition,
  slow_disk,
  disk_error,
  membership,
  state_loss,
  server_clock_jump,
  client_clock_jump,
  clock_drift,
  message_delay,
  client_crash,
  sigterm,
  contention
};

/// What must happen in a trial of real programs, so that it could have failed.
enum class Precondition : std::uint8_t {
  none,                 // besides the contention that the whole test needs
  rival_meanwhile,      // A rival reached the same lock or data, or was kept out.
  rival_after_restart,  // A rival tried while the server was back and the holder still worked.
  later_attempt,        // A client tried the lock or the data afterward.
  call_met_it
};

/// What other commands call a fault. Every command accepts all of these. Commas separate names.
struct FaultAliases {
  std::string_view kinds;  // for `run` and `sweep`, as in `lockstep list faults`
  std::string_view matrix_columns;
  std::string_view library_column;
  std::string_view others{};
};

struct FaultType {
  FaultId id;
  /// It also names the fault's risk. Users store it in their CI configuration, so it never changes.
  std::string_view name;
  Stress stress;  // selects the row of `tolerances` that says which locks tolerate the fault
  Precondition precondition;
  std::string_view when;  // completes "data is unsafe if"
  FaultAliases aliases;
};

/// Reports list risks in this order, which starts with the most common ones in production.
// clang-format off
inline constexpr auto fault_table = std::to_array<FaultType>({
    {FaultId::pause, "pause", Stress::delay, Precondition::rival_meanwhile,
     "a client pauses beyond its lease",
     {"pause", "client-pause", "pause", "pause"}},
    {FaultId::long_work, "long-work", Stress::delay, Precondition::rival_meanwhile,
     "work outlasts the lease",
     {"long-work", "long-work", "work"}},
    {FaultId::partition, "partition", Stress::delay, Precondition::rival_meanwhile,
     "a holder is partitioned from the service",
     {"partition", "client-partition,one-way-partition", "cut"}},
    {FaultId::delayed_write, "delayed-write", Stress::delay, Precondition::none,
     "a write arrives after the lease",
     {"message-delay", "delayed-write", ""}},
    {FaultId::late_reply, "late-reply", Stress::delay, Precondition::none,
     "a reply arrives late",
     {"message-delay", "slow-acquire-reply", ""}},
    {FaultId::late_release, "late-release", Stress::delay, Precondition::rival_meanwhile,
     "a release arrives after the lease",
     {"pause", "client-pause", "pause"}},
    {FaultId::connection_reset, "connection-reset", Stress::reset, Precondition::call_met_it,
     "a connection is reset",
     {"connection-reset", "", "reset"}},
    {FaultId::packet_loss, "packet-loss", Stress::packet_loss, Precondition::none,
     "packets are lost",
     {"packet-loss", "loss-with-retry", "network", "loss-and-delay"}},
    {FaultId::redis_error, "redis-error", Stress::failed_call, Precondition::call_met_it,
     "Redis answers with errors",
     {"redis-error", "", ""}},
    {FaultId::sql_error, "sql-error", Stress::failed_call, Precondition::call_met_it,
     "a SQL statement fails",
     {"sql-error", "", "errors", "failed-calls"}},
    {FaultId::sql_timeout, "sql-timeout", Stress::timeout, Precondition::call_met_it,
     "a SQL statement times out",
     {"sql-error", "", "errors", "failed-calls"}},
    {FaultId::http_error, "http-error", Stress::failed_call, Precondition::call_met_it,
     "an HTTP call fails after it took effect",
     {"http-error", "", "errors", "failed-calls"}},
    {FaultId::release_race, "release-race", Stress::delay, Precondition::none,
     "a release races with a renewal",
     {"release-race", "", "race"}},
    {FaultId::failover, "failover", Stress::failover, Precondition::none,
     "the service fails over",
     {"crash,power-loss,partition", "failover", "failover"}},
    {FaultId::server_restart, "server-restart", Stress::restart, Precondition::rival_after_restart,
     "a server restarts",
     {"crash,power-loss", "server-restart", "restart"}},
    {FaultId::server_pause, "server-pause", Stress::delay, Precondition::none,
     "a server pauses",
     {"pause", "", "", "process-pause"}},
    {FaultId::server_partition, "server-partition", Stress::delay, Precondition::none,
     "servers cannot reach each other",
     {"partition", "", ""}},
    {FaultId::slow_disk, "slow-disk", Stress::delay, Precondition::none,
     "a server's disk is slow",
     {"slow-disk", "", "commits"}},
    {FaultId::disk_error, "disk-error", Stress::delay, Precondition::call_met_it,
     "a server's disk returns errors",
     {"disk-error", "", ""}},
    {FaultId::membership, "membership", Stress::delay, Precondition::none,
     "a server is removed and added again",
     {"membership", "", ""}},
    {FaultId::state_loss, "state-loss", Stress::state_loss, Precondition::rival_after_restart,
     "a server loses its state",
     {"state-loss", "server-state-loss", "disk"}},
    {FaultId::server_clock_jump, "server-clock-jump", Stress::clock, Precondition::none,
     "a server's clock jumps",
     {"clock-jump", "server-clock-forward,server-clock-back", "clock"}},
    {FaultId::client_clock_jump, "client-clock-jump", Stress::clock, Precondition::none,
     "a client's clock jumps",
     {"clock-jump", "client-clock-jump", "client-clock"}},
    {FaultId::clock_drift, "clock-drift", Stress::clock, Precondition::rival_meanwhile,
     "clocks drift",
     {"clock-drift", "small-drift,large-drift", ""}},
    {FaultId::message_delay, "message-delay", Stress::none, Precondition::none,
     "messages are delayed",
     {"message-delay", "slow-network", "network", "loss-and-delay"}},
    {FaultId::client_crash, "client-crash", Stress::none, Precondition::later_attempt,
     "a client crashes",
     {"crash", "client-crash", "crash"}},
    {FaultId::sigterm, "sigterm", Stress::none, Precondition::later_attempt,
     "a client gets SIGTERM",
     {"sigterm", "", "sigterm"}},
    {FaultId::contention, "contention", Stress::none, Precondition::none,
     "clients compete for the lock",
     {"none", "no-fault", "none"}},
});
// clang-format on

constexpr const FaultType& fault_type(FaultId id) {
  return fault_table.at(static_cast<std::size_t>(id));
}

static_assert(std::ranges::all_of(fault_table,
                                  [](const FaultType& row) { return &fault_type(row.id) == &row; }),
              "The rows must have the order of FaultId.");

constexpr std::string_view name_of(FaultId id) {
  return fault_type(id).name;
}

/// Returns null if no fault has this name. Aliases do not count.
constexpr const FaultType* find_fault_type(std::string_view name) {
  const auto row = std::ranges::find(fault_table, name, &FaultType::name);
  return row == fault_table.end() ? nullptr : &*row;
}

}  // namespace lockstep
