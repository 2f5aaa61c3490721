#pragma once
// While the user drags, each run must fit into one frame. Many runs continue for a minute after the
// last moment in their picture, so a preview stops early, at a horizon. The full run follows when
// the drag rests. A violation in a preview is final, and every other property is undecided.

#include <cstdint>
#include <optional>

#include "core/outcome.hpp"
#include "playground/drag_handles.hpp"

namespace lockstep::playground {

/// Runs to the end. Records a trace, which some explanations need, unless the run is very long.
Outcome run_in_full(const Scenario& scenario);

/// Returns how far a preview must run to get the same summary as the full run. Returns nothing if
/// the full run is cheap, or if all of it is needed, as for a deadlock.
std::optional<WorldTime> preview_horizon(const Outcome& full);

/// Limits the events of a preview, because a drag can turn an idle run into a busy one.
std::uint64_t preview_event_limit(const Outcome& full);

/// Returns the horizon after `handle` was dragged to `end`. Later events move by the same amount.
WorldTime extend_horizon(WorldTime horizon, const DragHandle& handle, WorldTime end);

}  // namespace lockstep::playground
