#pragma once
// The time zones that the fault `time-zone` gives to replicas, whose usual zone is UTC.

#include <array>
#include <string_view>

namespace lockstep {

/// One is ahead of UTC and one behind it. Neither has daylight saving time, so they differ from UTC
/// at any start date.
inline constexpr auto replica_zones =
    std::to_array<std::string_view>({"Asia/Kolkata", "America/Phoenix"});

}  // namespace lockstep
