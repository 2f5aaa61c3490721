#pragma once
// Finds a lock that is left in a store over HTTP although Lockstep does not understand the values
// of its item. The reported holds tell which conditional write is the release.

#include <optional>
#include <string>
#include <vector>

#include "checker/usage/left_locks.hpp"

namespace lockstep {

/// The reported locks, without their IDs, whose holds all end with a write that takes effect.
std::vector<std::string> locks_released_by_writes(const Record& record);

/// A hold of one of the `locks` whose release was refused, although nobody else had written its
/// item, and which then stayed for `grace` until the next holder took it over.
std::optional<LeftLock> find_refused_release(const Record& record,
                                             const std::vector<std::string>& locks, Duration grace);

}  // namespace lockstep
