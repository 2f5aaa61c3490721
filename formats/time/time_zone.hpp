#pragma once
// A time zone that the user specifies for timestamps without one: --time-zone.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/time.hpp"

namespace lockstep {

class TimeZone {
 public:
  /// Accepts "UTC", "CET", "+05:30", and the names in the system's database: "Europe/Berlin".
  static std::optional<TimeZone> parse(const std::string& text);

  /// The UTC offset of a local time. When daylight saving time ends, an hour occurs twice, and
  /// `later` selects the second one.
  Duration offset_of(WorldTime local, bool later = false);

 private:
  Duration offset_at(WorldTime utc);

  std::string name_;  // empty for a fixed offset
  Duration fixed_{};
  std::map<std::int64_t, Duration> offsets_;  // by the quarter of an hour since 1970
};

}  // namespace lockstep
