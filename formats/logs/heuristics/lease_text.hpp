#pragma once
// Until when a lock is held by what its line says, whoever lets it go: "lease 10s", "until
// 03:00:30".

#include <optional>

#include "core/time.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// How long the lease is that this entry tells of. Where it names its end in another time zone than
/// the entry's own time, no longer than it can be at least.
std::optional<Duration> lease_in(const LogRecord& record);

/// "Task finished, lock 'orders' will be released at 2026-12-04T10:16:00Z", as ShedLock says where
/// a lock has a shortest time (DefaultLockingTaskExecutor.java): when that is. Nothing where the
/// entry's own time is of another zone.
std::optional<ClockText> release_to_come(const LogRecord& record);

}  // namespace lockstep
