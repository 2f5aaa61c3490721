#pragma once
// What the wall clocks of real programs show when a run starts.

#include <string>

#include "core/result.hpp"
#include "core/time.hpp"

namespace lockstep::workers {

/// Reads a date such as "2030-01-31", "2030-01-31 12:00" or "2030-01-31T12:00:00+01:00", in UTC
/// unless it has an offset. Returns the time since 1970.
Result<Duration> parse_start_date(const std::string& text);

/// Replaces "now" by the current date, so that a saved scenario replays. Returns other text as is.
std::string resolve_start_date(const std::string& text);

}  // namespace lockstep::workers
