#pragma once
// The one table of what `lockstep test` puts a lock through, whether it is a model or a program.

#include <cstdint>
#include <string_view>

namespace lockstep {
struct ClusterRecipe;
}

namespace lockstep::assess {

/// What a condition does to a lock. contract.cpp says what each type of lock may then suffer.
enum class Stress : std::uint8_t {
  none,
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

/// Distinguishes conditions that share an identifier and must be tested separately.
enum class Variation : std::uint8_t {
  none,
  simultaneous_starts,
  acquire_timeouts,
  between_commands,
  lost_replies,
  during_election,
  slow_leader
};

/// Something that happens in production: a fault, or a kind of load.
struct Condition {
  /// The identifier of the risk that it may cause. Users store these in their CI configuration, so
  /// they never change. Related conditions share one.
  std::string_view id;
  std::string_view summary;  // a noun phrase: "client crashes"
  Stress stress = Stress::none;
  Variation variation = Variation::none;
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

constexpr Condition contention{"contention", "contention"};
constexpr Condition simultaneous_starts{"contention", "simultaneous starts", Stress::none,
                                        Variation::simultaneous_starts};
constexpr Condition acquire_timeouts{"contention", "acquire timeouts", Stress::none,
                                     Variation::acquire_timeouts};
constexpr Condition long_work{"long-work", "work longer than the lease", Stress::delay};

constexpr Condition long_pause{"pause", "client pauses", Stress::delay};
constexpr Condition short_pause{"pause", "pauses between commands", Stress::delay,
                                Variation::between_commands};
constexpr Condition client_crash{"client-crash", "client crashes"};
constexpr Condition sigterm{"sigterm", "SIGTERM"};
constexpr Condition release_race{"release-race", "a release racing with a renewal", Stress::delay};

constexpr Condition partition{"partition", "partitions", Stress::delay};
constexpr Condition lost_replies{"partition", "lost replies", Stress::delay,
                                 Variation::lost_replies};
constexpr Condition message_delay{"message-delay", "message delay"};
constexpr Condition lost_packets{"packet-loss", "packet loss", Stress::packet_loss};
constexpr Condition late_reply{"late-reply", "late replies", Stress::delay};
constexpr Condition delayed_write{"delayed-write", "delayed writes", Stress::delay};
constexpr Condition connection_reset{"connection-reset", "connection resets", Stress::reset};

constexpr Condition redis_error{"redis-error", "Redis errors", Stress::failed_call};
constexpr Condition sql_error{"sql-error", "failed SQL statements", Stress::failed_call};
constexpr Condition sql_timeout{"sql-timeout", "SQL timeouts", Stress::timeout};
constexpr Condition http_error{"http-error", "failed HTTP calls", Stress::failed_call};

constexpr Condition slow_commits{"slow-disk", "slow commits", Stress::delay};
constexpr Condition server_pause{"server-pause", "server pauses", Stress::delay};
constexpr Condition server_partition{"server-partition", "partitions between servers",
                                     Stress::delay};
constexpr Condition server_restart{"server-restart", "server restarts", Stress::restart};
constexpr Condition disk_error{"disk-error", "disk errors", Stress::delay};
constexpr Condition membership_change{"membership", "membership changes", Stress::delay};
constexpr Condition lost_state{"state-loss", "server state loss", Stress::state_loss};
constexpr Condition leader_change{"failover", "failover", Stress::failover};
constexpr Condition overlapping_faults{"failover", "overlapping faults", Stress::failover};
constexpr Condition election_outage{"failover", "power loss during an election", Stress::delay,
                                    Variation::during_election};

constexpr Condition client_clock{"client-clock-jump", "client clock jumps", Stress::clock};
constexpr Condition server_clock{"server-clock-jump", "server clock jumps", Stress::clock};
constexpr Condition clock_drift{"clock-drift", "clock drift", Stress::clock};
constexpr Condition slow_leader{"clock-drift", "a leader with a slow clock", Stress::delay,
                                Variation::slow_leader};

}  // namespace conditions
}  // namespace lockstep::assess
