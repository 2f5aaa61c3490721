#pragma once
// The forms in which `lockstep test` tries each fault of core/fault_table.hpp.

#include <cstdint>
#include <string_view>

#include "core/fault_table.hpp"
#include "findings/tolerance.hpp"

namespace lockstep {
struct ClusterRecipe;
}

namespace lockstep::assess {

/// Distinguishes conditions that share a fault and must be tested separately.
enum class Variation : std::uint8_t {
  none,
  simultaneous_starts,
  acquire_timeouts,
  between_commands,
  lost_replies,
  during_election,
  slow_leader,
  checked_rounds,
  thread_switches,
  slow_holder,
  outage,
  fault_pairs,
  storm,
  reordering,
  blackout
};

/// Something that happens in production: a fault, or a kind of load.
struct Condition {
  FaultId id{};
  std::string_view summary = name_of(id);  // the fault's name, and then its form in parentheses
  Variation variation = Variation::none;
  Stress stress = fault_type(id).stress;
  const ClusterRecipe* recipe = nullptr;  // set for a fault of a real cluster
  /// The lock assumes that this does not happen, as one on a single Redis assumes of a restart.
  bool breaks_assumption = false;

  /// Whether a run under this condition also tests the other one.
  bool covers(const Condition& other) const {
    return id == other.id && variation == other.variation && recipe == other.recipe;
  }
  constexpr Condition with(Stress other) const {
    Condition changed = *this;
    changed.stress = other;
    return changed;
  }
  constexpr Condition assumed_away(bool is_assumed = true) const {
    Condition changed = *this;
    changed.breaks_assumption = is_assumed;
    return changed;
  }
};

namespace conditions {

constexpr Condition contention{FaultId::contention};
constexpr Condition simultaneous_starts{FaultId::contention, "contention (simultaneous starts)",
                                        Variation::simultaneous_starts};
constexpr Condition acquire_timeouts{FaultId::contention, "contention (acquire timeouts)",
                                     Variation::acquire_timeouts};
constexpr Condition checked_rounds{FaultId::contention, "contention (checks between requests)",
                                   Variation::checked_rounds};
constexpr Condition thread_switches{FaultId::contention, "contention (thread switches)",
                                    Variation::thread_switches};
constexpr Condition slow_holder{FaultId::pause, "pause (beyond the waiters' timeout)",
                                Variation::slow_holder};
constexpr Condition outage{FaultId::server_restart, "server-restart (long outages)",
                           Variation::outage};
constexpr Condition fault_pairs{FaultId::contention, "pairs of faults", Variation::fault_pairs};
constexpr Condition storm{FaultId::contention, "storms of random faults", Variation::storm};
constexpr Condition long_work{FaultId::long_work};

constexpr Condition long_pause{FaultId::pause};
constexpr Condition short_pause{FaultId::pause, "pause (between commands)",
                                Variation::between_commands};
constexpr Condition client_crash{FaultId::client_crash};
constexpr Condition sigterm{FaultId::sigterm};
constexpr Condition sigint{FaultId::sigint};
constexpr Condition work_error{FaultId::work_error};
constexpr Condition disconnect{FaultId::disconnect};
constexpr Condition timer_race{FaultId::timer_race};
constexpr Condition time_zone{FaultId::time_zone};
constexpr Condition upgrade{FaultId::upgrade};
constexpr Condition release_race{FaultId::release_race};

constexpr Condition partition{FaultId::partition};
constexpr Condition lost_replies{FaultId::partition, "partition (lost replies)",
                                 Variation::lost_replies};
constexpr Condition message_delay{FaultId::message_delay};
constexpr Condition lost_packets{FaultId::packet_loss};
constexpr Condition duplicates{FaultId::duplicate};
constexpr Condition reordering{FaultId::message_delay, "message-delay (reordering)",
                               Variation::reordering, Stress::delay};
constexpr Condition late_reply{FaultId::late_reply};
constexpr Condition delayed_write{FaultId::delayed_write};
constexpr Condition connection_reset{FaultId::connection_reset};

constexpr Condition redis_error{FaultId::redis_error};
constexpr Condition sql_error{FaultId::sql_error};
constexpr Condition sql_timeout{FaultId::sql_timeout};
constexpr Condition http_error{FaultId::http_error};
constexpr Condition no_responders{FaultId::no_responders};

constexpr Condition slow_commits{FaultId::slow_disk};
constexpr Condition server_pause{FaultId::server_pause};
constexpr Condition server_partition{FaultId::server_partition};
constexpr Condition server_restart{FaultId::server_restart};
constexpr Condition blackout{FaultId::server_restart,
                             "server-restart (power loss of all servers and clients)",
                             Variation::blackout};
constexpr Condition disk_error{FaultId::disk_error};
constexpr Condition membership_change{FaultId::membership};
constexpr Condition lost_state{FaultId::state_loss};
constexpr Condition leader_change{FaultId::failover};
constexpr Condition overlapping_faults{FaultId::failover, "failover (overlapping faults)"};
constexpr Condition election_outage{FaultId::failover, "failover (power loss during an election)",
                                    Variation::during_election, Stress::delay};

constexpr Condition client_clock{FaultId::client_clock_jump};
constexpr Condition server_clock{FaultId::server_clock_jump};
constexpr Condition clock_drift{FaultId::clock_drift};
constexpr Condition slow_leader{FaultId::clock_drift, "clock-drift (a slow leader)",
                                Variation::slow_leader, Stress::delay};

}  // namespace conditions
}  // namespace lockstep::assess
