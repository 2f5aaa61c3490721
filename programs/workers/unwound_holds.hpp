#pragma once
// An exception, or SIGTERM in some runtimes, skips the `releases` line, but a finally block still
// releases the lock. Another client may then acquire it before the program has exited.

#include <cstdint>

#include "core/events.hpp"

namespace lockstep::workers {

/// Moves the end of a hold that its program never released back to the program's last release, if
/// that came shortly before its exit and after its last use of the resource.
void end_hold_at_release(std::uint64_t section, const EventLog& log, Record& record);

}  // namespace lockstep::workers
