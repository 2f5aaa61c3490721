#pragma once
// Logs that have their newest line first, as `tac` and most search pages give them. Events are put
// in the order of their times anyway; this is about those of one time, of which the lower came
// first.

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Turns the events of one file round, and notes that, if their times only fall and some are equal.
/// An export that is sorted by falling times may have equal ones as they came: it stays as it is
/// where turning it would make more owners release what they have not taken.
void turn_if_newest_first(LockLog& log);

}  // namespace lockstep
