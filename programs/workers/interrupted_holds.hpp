#pragma once
// A program may catch the exception that a fault causes in its work, and go on without having
// printed `releases`. Its hold then ends when the program has visibly moved on.

#include <cstdint>
#include <vector>

#include "core/events.hpp"

namespace lockstep::workers {

/// When the last fault began that may have interrupted the hold; `never` if none did.
WorldTime last_interruption_of(const Belief& hold, const Record& record);

/// Ends each interrupted hold that has no line of its own at its client's next release or attempt.
/// `replaced` has the sections that ended because their client reported a new hold.
void end_interrupted_holds(const std::vector<std::uint64_t>& replaced, const EventLog& log,
                           Record& record);

}  // namespace lockstep::workers
