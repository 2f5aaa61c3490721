#pragma once
// Finds the times in the values that an application stores.

#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

namespace lockstep {

struct TimeInText {
  std::size_t length = 0;                  // without its time zone
  std::chrono::microseconds value{};       // since 1970, or since midnight
  std::chrono::microseconds resolution{};  // of its last digit
  bool has_date = true;
};

/// The time that begins at `at`: a date with a time, a time of day, or the seconds or their
/// fractions since 1970. It is never a part of a longer word. Without a zone, it counts as UTC.
std::optional<TimeInText> time_at(std::string_view text, std::size_t at);

}  // namespace lockstep
