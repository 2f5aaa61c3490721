#pragma once
// The one table of the faults that have a name in `lockstep test`, with all their properties.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace lockstep {

/// One line for each row of fault_table, in the same order. A KIND has an effect of its own, which
/// `faults::ID()` in nemesis/ defines. A FORM is injected by means of other kinds.
#define LOCKSTEP_FAULT_IDS(KIND, FORM) \
  KIND(pause)                          \
  FORM(long_work)                      \
  KIND(partition)                      \
  FORM(delayed_write)                  \
  FORM(late_reply)                     \
  FORM(late_release)                   \
  KIND(connection_reset)               \
  KIND(packet_loss)                    \
  KIND(redis_error)                    \
  KIND(sql_error)                      \
  FORM(sql_timeout)                    \
  KIND(http_error)                     \
  KIND(no_responders)                  \
  KIND(work_error)                     \
  KIND(disconnect)                     \
  KIND(timer_race)                     \
  KIND(release_race)                   \
  FORM(failover)                       \
  FORM(server_restart)                 \
  FORM(server_pause)                   \
  FORM(server_partition)               \
  KIND(slow_disk)                      \
  KIND(disk_error)                     \
  KIND(membership)                     \
  KIND(state_loss)                     \
  FORM(server_clock_jump)              \
  FORM(client_clock_jump)              \
  KIND(clock_drift)                    \
  KIND(message_delay)                  \
  KIND(duplicate)                      \
  FORM(client_crash)                   \
  KIND(sigterm)                        \
  KIND(sigint)                         \
  KIND(time_zone)                      \
  KIND(upgrade)                        \
  FORM(contention)

#define LOCKSTEP_ENUMERATOR(id) id,
enum class FaultId : std::uint8_t { LOCKSTEP_FAULT_IDS(LOCKSTEP_ENUMERATOR, LOCKSTEP_ENUMERATOR) };
#undef LOCKSTEP_ENUMERATOR

/// What a fault does to a lock. findings/tolerance.hpp says which types of lock tolerate that.
enum class Stress : std::uint8_t {
  none,  // Every failure under it is a bug.
  delay,
  packet_loss,
  failed_call,
  reset,
  restart,
  state_loss,
  failover,
  clock,
  timeout
};

/// What must happen in a trial of real programs, so that it could have failed.
enum class Precondition : std::uint8_t {
  none,                 // besides the contention that the whole test needs
  rival_meanwhile,      // A rival reached the same lock or data, or was kept out.
  rival_after_restart,  // A rival tried while the server was back and the holder still worked.
  later_attempt,        // A client tried the lock or the data afterward.
  call_met_it           // The fault waits for a program's call, makes it fail, and then ends.
};

/// The parts of a target that only some faults affect. A part counts as present if that is unknown.
struct TargetParts {
  bool has_sql = true;
  bool has_redis = true;
  bool has_http = true;
  bool has_nats = true;
  bool has_network = true;
  bool has_datagrams = true;
  bool has_server = true;
  bool has_disk = true;
  bool has_linked_servers = true;  // They talk to each other.
  bool has_cluster = true;
  bool has_renewal = true;  // of a model; timer-race covers those of real programs
  bool has_programs = true;
  bool has_replicas = true;
  bool has_calls_in_work = true;  // to another server than that of the lock
  bool has_callers = true;
  bool has_previous_version = true;
};

/// How a test varies the size of a fault to measure its margin, and how it names the result.
struct FaultMeasure {
  enum class Size : std::uint8_t { none, length, amount, work };

  Size size = Size::none;
  std::string_view noun{};   // completes "safe up to", with {} for the size
  std::string_view when{};   // completes "unsafe if"
  std::int64_t percent = 0;  // the size that stands for 1%; zero if sizes are nanoseconds
};

struct FaultType {
  FaultId id;
  std::string_view name;  // in every command, and of the fault's risk
  std::string_view when;  // completes "data is unsafe if"
  /// The values of Fault::kind that inject it, with the main one first.
  std::array<std::string_view, 3> kinds{name};
  bool hits_client = false;  // It otherwise hits a server, or any link.
  Stress stress = Stress::none;
  Precondition precondition = Precondition::none;
  /// Without this part, a test that leaves the fault out has no gap. Null: it fits every target.
  bool TargetParts::* needs = nullptr;
  FaultMeasure measure{};

  constexpr bool uses(std::string_view kind) const {
    return !kind.empty() && std::ranges::find(kinds, kind) != kinds.end();
  }
};

/// Reports list risks in this order, which starts with the most common ones in production.
inline constexpr auto fault_table = [] {
  using enum FaultMeasure::Size;
  // clang-format off
  return std::to_array<FaultType>({
      {.id = FaultId::pause, .name = "pause", .when = "a client pauses beyond its lease",
       .hits_client = true, .stress = Stress::delay, .precondition = Precondition::rival_meanwhile,
       .measure = {length, "a pause of {}", "a client pauses for over {}"}},
      {.id = FaultId::long_work, .name = "long-work", .when = "work outlasts the lease",
       .kinds = {"message-delay"}, .hits_client = true, .stress = Stress::delay,
       .precondition = Precondition::rival_meanwhile,
       .measure = {work, "{} of work", "work takes over {}"}},
      {.id = FaultId::partition, .name = "partition",
       .when = "a holder is partitioned from the service", .hits_client = true,
       .stress = Stress::delay, .precondition = Precondition::rival_meanwhile,
       .needs = &TargetParts::has_network,
       .measure = {length, "a partition of {}", "a holder is partitioned for over {}"}},
      {.id = FaultId::delayed_write, .name = "delayed-write",
       .when = "a write arrives after the lease", .kinds = {"message-delay"}, .hits_client = true,
       .stress = Stress::delay, .needs = &TargetParts::has_network,
       .measure = {amount, "a delay of {}", "a write is over {} late"}},
      {.id = FaultId::late_reply, .name = "late-reply", .when = "a reply arrives late",
       .kinds = {"message-delay"}, .hits_client = true, .stress = Stress::delay,
       .needs = &TargetParts::has_network,
       .measure = {amount, "a delay of {}", "a reply is over {} late"}},
      {.id = FaultId::late_release, .name = "late-release",
       .when = "a release arrives after the lease", .kinds = {"pause", "message-delay"},
       .hits_client = true, .stress = Stress::delay, .precondition = Precondition::rival_meanwhile,
       .measure = {length, "a pause of {}", "a release is over {} late"}},
      {.id = FaultId::connection_reset, .name = "connection-reset",
       .when = "a connection is reset", .hits_client = true, .stress = Stress::reset,
       .precondition = Precondition::call_met_it, .needs = &TargetParts::has_network},
      {.id = FaultId::packet_loss, .name = "packet-loss", .when = "packets are lost",
       .kinds = {"packet-loss", "lose-message"},
       .stress = Stress::packet_loss, .needs = &TargetParts::has_network,
       .measure = {amount, "{} loss", "over {} of packets are lost", 10'000}},
      {.id = FaultId::redis_error, .name = "redis-error", .when = "Redis answers with errors",
       .stress = Stress::failed_call, .precondition = Precondition::call_met_it,
       .needs = &TargetParts::has_redis,
       .measure = {length, "{} of errors", "Redis fails for over {}"}},
      {.id = FaultId::sql_error, .name = "sql-error", .when = "a SQL statement fails",
       .hits_client = true, .stress = Stress::failed_call,
       .precondition = Precondition::call_met_it, .needs = &TargetParts::has_sql},
      {.id = FaultId::sql_timeout, .name = "sql-timeout", .when = "a SQL statement times out",
       .kinds = {"sql-error"}, .hits_client = true, .stress = Stress::timeout,
       .precondition = Precondition::call_met_it, .needs = &TargetParts::has_sql},
      {.id = FaultId::http_error, .name = "http-error",
       .when = "an HTTP call fails after it took effect", .hits_client = true,
       .stress = Stress::failed_call, .precondition = Precondition::call_met_it,
       .needs = &TargetParts::has_http},
      {.id = FaultId::no_responders, .name = "no-responders",
       .when = "a NATS request has no responders", .hits_client = true,
       .stress = Stress::failed_call, .precondition = Precondition::call_met_it,
       .needs = &TargetParts::has_nats},
      {.id = FaultId::work_error, .name = "work-error", .when = "a call fails during the work",
       .hits_client = true, .stress = Stress::failed_call,
       .precondition = Precondition::call_met_it, .needs = &TargetParts::has_calls_in_work},
      {.id = FaultId::disconnect, .name = "disconnect", .when = "an HTTP caller disconnects",
       .hits_client = true, .stress = Stress::failed_call, .needs = &TargetParts::has_callers},
      // A client that runs into a timeout may close the connection that has its lock.
      {.id = FaultId::timer_race, .name = "timer-race",
       .when = "a call races with the program's timers", .hits_client = true,
       .stress = Stress::reset, .precondition = Precondition::call_met_it,
       .needs = &TargetParts::has_programs},
      {.id = FaultId::release_race, .name = "release-race",
       .when = "a release races with a renewal", .hits_client = true, .stress = Stress::delay,
       .needs = &TargetParts::has_renewal},
      {.id = FaultId::failover, .name = "failover", .when = "the service fails over",
       .kinds = {"crash", "power-loss", "partition"}, .stress = Stress::failover,
       .needs = &TargetParts::has_server},
      {.id = FaultId::server_restart, .name = "server-restart", .when = "a server restarts",
       .kinds = {"crash", "power-loss"}, .stress = Stress::restart,
       .precondition = Precondition::rival_after_restart, .needs = &TargetParts::has_server,
       .measure = {length, "an outage of {}", "a server is down for over {}"}},
      {.id = FaultId::server_pause, .name = "server-pause", .when = "a server pauses",
       .kinds = {"pause", "process-pause"}, .stress = Stress::delay,
       .needs = &TargetParts::has_server,
       .measure = {length, "a pause of {}", "a server pauses for over {}"}},
      {.id = FaultId::server_partition, .name = "server-partition",
       .when = "servers cannot reach each other", .kinds = {"partition"}, .stress = Stress::delay,
       .needs = &TargetParts::has_linked_servers,
       .measure = {length, "a partition of {}", "servers are partitioned for over {}"}},
      {.id = FaultId::slow_disk, .name = "slow-disk", .when = "a server's disk is slow",
       .stress = Stress::delay, .needs = &TargetParts::has_disk,
       .measure = {amount, "a sync of {}", "a sync takes over {}"}},
      {.id = FaultId::disk_error, .name = "disk-error", .when = "a server's disk returns errors",
       .stress = Stress::delay, .precondition = Precondition::call_met_it,
       .needs = &TargetParts::has_disk},
      {.id = FaultId::membership, .name = "membership",
       .when = "a server is removed and added again", .stress = Stress::delay,
       .needs = &TargetParts::has_cluster},
      {.id = FaultId::state_loss, .name = "state-loss", .when = "a server loses its state",
       .stress = Stress::state_loss, .precondition = Precondition::rival_after_restart,
       .needs = &TargetParts::has_disk},
      {.id = FaultId::server_clock_jump, .name = "server-clock-jump",
       .when = "a server's clock jumps", .kinds = {"clock-jump"}, .stress = Stress::clock,
       .needs = &TargetParts::has_server,
       .measure = {amount, "a jump of {}", "a server's clock jumps by over {}"}},
      {.id = FaultId::client_clock_jump, .name = "client-clock-jump",
       .when = "a client's clock jumps", .kinds = {"clock-jump"}, .hits_client = true,
       .stress = Stress::clock,
       .measure = {amount, "a jump of {}", "a client's clock jumps by over {}"}},
      {.id = FaultId::clock_drift, .name = "clock-drift", .when = "clocks drift",
       .stress = Stress::clock, .precondition = Precondition::rival_meanwhile,
       .measure = {amount, "{} drift", "clocks drift by over {}", 10'000'000}},
      {.id = FaultId::message_delay, .name = "message-delay", .when = "messages are delayed",
       .kinds = {"message-delay", "reorder", "delay-message"}, .needs = &TargetParts::has_network,
       .measure = {amount, "a delay of {}", "messages are over {} late"}},
      {.id = FaultId::duplicate, .name = "duplicate", .when = "a datagram arrives twice",
       .kinds = {"duplicate", "duplicate-message"}, .needs = &TargetParts::has_datagrams},
      {.id = FaultId::client_crash, .name = "client-crash", .when = "a client crashes",
       .kinds = {"crash"}, .hits_client = true, .precondition = Precondition::later_attempt},
      {.id = FaultId::sigterm, .name = "sigterm", .when = "a client gets SIGTERM",
       .hits_client = true, .precondition = Precondition::later_attempt},
      {.id = FaultId::sigint, .name = "sigint", .when = "a holder gets SIGINT",
       .hits_client = true, .needs = &TargetParts::has_programs},
      {.id = FaultId::time_zone, .name = "time-zone", .when = "replicas have different time zones",
       .hits_client = true, .needs = &TargetParts::has_replicas},
      {.id = FaultId::upgrade, .name = "upgrade", .when = "two versions run during an upgrade",
       .hits_client = true, .needs = &TargetParts::has_previous_version},
      {.id = FaultId::contention, .name = "contention", .when = "clients compete for the lock"},
  });
  // clang-format on
}();

constexpr const FaultType& fault_type(FaultId id) {
  return fault_table.at(static_cast<std::size_t>(id));
}

static_assert(std::ranges::all_of(fault_table,
                                  [](const FaultType& row) { return &fault_type(row.id) == &row; }),
              "The rows must have the order of LOCKSTEP_FAULT_IDS.");

constexpr std::string_view name_of(FaultId id) {
  return fault_type(id).name;
}

/// Returns null if no fault has this name.
constexpr const FaultType* find_fault_type(std::string_view name) {
  const auto row = std::ranges::find(fault_table, name, &FaultType::name);
  return row == fault_table.end() ? nullptr : &*row;
}

}  // namespace lockstep
