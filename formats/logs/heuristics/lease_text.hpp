#pragma once
// Finds the end of a lease in a message, such as "lease 10s" or "until 03:00:30".

#include <optional>
#include <string_view>

#include "core/time.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

/// Returns "10s" for "acquired orders, lease 10s". The result is empty if there is no lease.
std::string_view find_lease_text(std::string_view message);

/// Converts "10s", "1500ms" or "2.5 min". Returns zero for any other text.
Duration parse_lease_text(std::string_view text);

/// Returns the time in "until TIME" or "will be released at TIME".
std::optional<Timestamp> find_end_time(std::string_view message);

/// The time from a line to the end that it names. If the two may be in different time zones,
/// returns the shortest possible time.
Duration time_until(const Timestamp& end, const Timestamp& now);

}  // namespace lockstep
