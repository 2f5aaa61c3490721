#pragma once
// While a hand moves there is one frame for each run. Many runs go on for a minute after all that
// their picture shows, so they are followed only so far, and to their end when the hand rests.
// What is violated by then stays violated; all else is undecided until the whole run is seen.

#include <cstdint>
#include <optional>

#include "core/outcome.hpp"
#include "playground/grips.hpp"

namespace lockstep::playground {

/// The whole run. There is time for a trace, from which some causes are told, unless it is vast.
Outcome run_at_rest(const Scenario& scenario);

/// How far this run must be followed to tell what it tells as a whole. Nothing where that takes all
/// of it, as when nobody gets the lock any more, or where all of it is cheap.
std::optional<WorldTime> horizon_of(const Outcome& whole);

/// Where a glance ends at the latest: a pull can make a busy run of one that stood still.
std::uint64_t most_events_after(const Outcome& whole);

/// The horizon when the end of a grip was pulled to that instant: what follows the end moves along.
WorldTime moved_along(WorldTime horizon, const DragHandle& grip, WorldTime end);

}  // namespace lockstep::playground
