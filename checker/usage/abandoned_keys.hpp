#pragma once
// Finds the keys that a dead client has left in the way of others. It needs no knowledge of which
// requests ask for which reported lock, so it also covers a lock that was never reported.

#include <vector>

#include "core/events.hpp"

namespace lockstep {

/// A client that has not asked for a lock for this long no longer wants it.
constexpr Duration longest_time_between_refusals = 30s;

/// The acquisitions of keys without an expiry whose client died during that turn, that nobody has
/// changed since then, and that were refused to a client shortly before `now`.
std::vector<const LockOperation*> abandoned_keys(const Record& record, const EventLog& log,
                                                 WorldTime now);

}  // namespace lockstep
