#pragma once
// When the units of a run could have read the clock. Two runs of one order take place at different
// times, so the times that they store are compared by their distance from this period.

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/outcome.hpp"
#include "formats/text/time_in_text.hpp"

namespace lockstep::directed {

/// All times are since 1970, by the programs' clocks.
struct RunPeriod {
  std::chrono::microseconds simulation_start{};
  std::chrono::microseconds from{};  // when the first compared unit began
  std::chrono::microseconds to{};    // when the data was read
};

/// Nothing if the run has no units, or its programs sent no request.
std::optional<RunPeriod> period_of(const Outcome& outcome);

/// A time in the data of a run.
struct StoredTime {
  std::optional<TimeInText> time{};  // none if it is marked as the current time
  RunPeriod period{};

  bool is_before_units() const { return time && time->has_date && time->value < period.from; }
};

/// When a program has read the clock for a stored time.
enum class ClockReading : std::uint8_t { during_units, during_simulation };

/// Whether both can be such a reading plus the same constant, such as 30 days.
bool are_alike(const StoredTime& one, const StoredTime& other, ClockReading reading);

}  // namespace lockstep::directed
