#pragma once
// The kinds and identifiers of the findings of `lockstep test`.

#include <array>
#include <cstdint>
#include <string_view>

namespace lockstep {

/// From the most to the least serious.
enum class FindingKind : std::uint8_t {
  bug,   // a correct lock of this type would not do this
  risk,  // data is exposed under a condition that this design cannot tolerate
  note   // the data was protected at the design's limit, or the condition needs an unused setting
};

constexpr std::string_view name_of(FindingKind kind) {
  return kind == FindingKind::bug ? "bug" : kind == FindingKind::risk ? "risk" : "note";
}

/// The faults at one point of a program: how many were planned, and how many of them were injected
/// in a run that had a result.
struct PointCoverage {
  std::uint64_t planned = 0;
  std::uint64_t made = 0;
};

struct RiskType {
  std::string_view id;    // users store it in their CI configuration, so it never changes
  std::string_view when;  // completes "data is unsafe if"
};

/// Reports list risks in this order, which starts with the most common ones in production.
inline constexpr auto risk_types = std::to_array<RiskType>({
    {"pause", "a client pauses beyond its lease"},
    {"long-work", "work outlasts the lease"},
    {"partition", "a holder is partitioned from the service"},
    {"delayed-write", "a write arrives after the lease"},
    {"late-reply", "a reply arrives late"},
    {"late-release", "a release arrives after the lease"},
    {"connection-reset", "a connection is reset"},
    {"packet-loss", "packets are lost"},
    {"redis-error", "Redis answers with errors"},
    {"sql-error", "a SQL statement fails"},
    {"sql-timeout", "a SQL statement times out"},
    {"http-error", "an HTTP call fails after it took effect"},
    {"release-race", "a release races with a renewal"},
    {"failover", "the service fails over"},
    {"server-restart", "a server restarts"},
    {"server-pause", "a server pauses"},
    {"server-partition", "servers cannot reach each other"},
    {"slow-disk", "a server's disk is slow"},
    {"disk-error", "a server's disk returns errors"},
    {"membership", "a server is removed and added again"},
    {"state-loss", "a server loses its state"},
    {"server-clock-jump", "a server's clock jumps"},
    {"client-clock-jump", "a client's clock jumps"},
    {"clock-drift", "clocks drift"},
    {"message-delay", "messages are delayed"},
    {"client-crash", "a client crashes"},
    {"sigterm", "a client gets SIGTERM"},
    {"contention", "clients compete for the lock"},
});

}  // namespace lockstep
