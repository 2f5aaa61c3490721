#pragma once
// Helpers for a lease that was ended or changed before it expired.

#include <optional>

#include "core/outcome.hpp"

namespace lockstep {

/// Returns how much of the lease remained at `change`, which must be an element of the record.
/// Returns nothing if the lock has no leases, or if at most 5% remained, which clock error can
/// explain.
std::optional<Duration> remaining_lease(const Outcome& outcome, const ServiceEvent& change);

/// True if `end` removed a semaphore's holder to make room for a client that ranks before it. Such
/// a semaphore gives permits by rank, whenever the clients arrived.
bool is_displaced_by_rank(const Outcome& outcome, const ServiceEvent& end);

}  // namespace lockstep
