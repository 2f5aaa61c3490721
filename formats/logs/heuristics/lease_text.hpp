#pragma once
// Finds the end of a lease in a message, such as "lease 10s" or "until 03:00:30".

#include <optional>

#include "core/time.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Returns the lease duration that the entry mentions. If the end time and the entry's own time may
/// be in different time zones, returns the shortest possible duration.
std::optional<Duration> parse_lease(const LogRecord& record);

/// Returns the time in "Task finished, lock 'orders' will be released at 2026-12-04T10:16:00Z".
/// ShedLock logs this if a lock has a minimum duration (DefaultLockingTaskExecutor.java). Returns
/// nullopt if the entry's own time has a different form or time zone.
std::optional<Timestamp> scheduled_release(const LogRecord& record);

}  // namespace lockstep
