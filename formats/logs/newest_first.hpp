#pragma once
// Handles logs with the newest line first, as from `tac` and most search pages. Events are sorted
// by time anyway, so this only matters for events with equal timestamps.

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Reverses one file's events and adds a note, if its times never increase and some are equal. An
/// export sorted by descending time may keep ties in their original order. So the events are not
/// reversed if that would cause more releases without an acquisition.
void reverse_if_newest_first(LockLog& log);

}  // namespace lockstep
