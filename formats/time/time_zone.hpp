#pragma once
// A time zone that the user specifies for timestamps without one: --time-zone.

#include <functional>
#include <optional>
#include <string>

#include "core/time.hpp"

namespace lockstep {

struct TimeZone {
  /// Accepts "UTC", "CET", "+05:30", and the names in the system's database: "Europe/Berlin".
  static std::optional<TimeZone> parse(const std::string& text);

  /// The UTC offset of a local time. When daylight saving time ends, an hour occurs twice, and
  /// `later` selects the second one.
  std::function<Duration(WorldTime local, bool later)> offset_of;
};

}  // namespace lockstep
