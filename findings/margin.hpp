#pragma once
// The safety margin of a risk: how large its fault may be before the lock fails.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "core/time.hpp"
#include "findings/fault_table.hpp"

namespace lockstep {

/// How the size of a fault is changed and named.
struct FaultScale {
  enum class Size : std::uint8_t { length, amount, work };

  FaultId id;
  std::string_view kind;  // of the scenario's faults
  Size size;
  std::string_view noun;     // completes "safe up to", with {} for the size
  std::string_view when;     // completes "unsafe if"
  std::int64_t percent = 0;  // the size that stands for 1%; zero if sizes are nanoseconds
};

inline constexpr auto fault_scales = [] {
  using enum FaultScale::Size;
  // clang-format off
  return std::to_array<FaultScale>({
      {FaultId::pause, "pause", length, "a pause of {}", "a client pauses for over {}"},
      {FaultId::long_work, "message-delay", work, "{} of work", "work takes over {}"},
      {FaultId::partition, "partition", length, "a partition of {}",
       "a holder is partitioned for over {}"},
      {FaultId::delayed_write, "message-delay", amount, "a delay of {}", "a write is over {} late"},
      {FaultId::late_reply, "message-delay", amount, "a delay of {}", "a reply is over {} late"},
      {FaultId::late_release, "pause", length, "a pause of {}", "a release is over {} late"},
      {FaultId::packet_loss, "packet-loss", amount, "{} loss",
       "over {} of packets are lost", 10'000},
      {FaultId::redis_error, "redis-error", length, "{} of errors", "Redis fails for over {}"},
      {FaultId::server_restart, "crash", length, "an outage of {}", "a server is down for over {}"},
      {FaultId::server_pause, "pause", length, "a pause of {}", "a server pauses for over {}"},
      {FaultId::server_partition, "partition", length, "a partition of {}",
       "servers are partitioned for over {}"},
      {FaultId::slow_disk, "slow-disk", amount, "a sync of {}", "a sync takes over {}"},
      {FaultId::server_clock_jump, "clock-jump", amount, "a jump of {}",
       "a server's clock jumps by over {}"},
      {FaultId::client_clock_jump, "clock-jump", amount, "a jump of {}",
       "a client's clock jumps by over {}"},
      {FaultId::clock_drift, "clock-drift", amount, "{} drift", "clocks drift by over {}",
       10'000'000},
      {FaultId::message_delay, "message-delay", amount, "a delay of {}",
       "messages are over {} late"},
  });
  // clang-format on
}();

/// Returns null for a risk whose fault has no size, such as a failover.
constexpr const FaultScale* scale_of(std::string_view risk) {
  const auto found =
      std::ranges::find(fault_scales, risk, [](const FaultScale& one) { return name_of(one.id); });
  return found == fault_scales.end() ? nullptr : &*found;
}

struct Margin {
  std::int64_t safe = 0;  // the largest size that passed; zero if the smallest one failed too
  Duration work{};        // in each hold of a model; zero if it is the program's own
  Duration lease{};       // zero unless the runs had another one than the tested lock
};

}  // namespace lockstep
