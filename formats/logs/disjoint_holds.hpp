#pragma once
// Detects a meaningless pass: logs that were read in such a way that their holds could never
// overlap.

#include <span>
#include <string>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Adds an ambiguity if an acquisition has no time, and a note if no two hosts share a lock.
void report_disjoint_holds(LockLog& log, std::span<const std::string> files);

}  // namespace lockstep
