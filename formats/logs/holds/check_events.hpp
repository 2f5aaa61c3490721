#pragma once
// The second stage of reading logs: checks that each owner's events are consistent, and turns them
// into a history. It sees only events, and works the same way for logs of every size.

#include <optional>

#include "formats/logs/event_log.hpp"
#include "formats/logs/holds/hold_history.hpp"
#include "formats/logs/log_options.hpp"

namespace lockstep {

struct CheckedEvents {
  HistoryFile file;
  OmittedCounts omitted{};
  std::optional<ClockSkewBound> clock_skew{};  // from messages between the hosts
  std::size_t continued_files = 0;             // those that continue a rotated log
};

CheckedEvents check_events(LogEvents& log, const LogOptions& options);

}  // namespace lockstep
