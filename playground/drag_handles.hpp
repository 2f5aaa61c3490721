#pragma once
// The handles that the user can drag in the picture of a run: the end of a pause, a partition or a
// lease, and the size of a clock error.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::playground {

struct DragHandle {
  enum class Kind : std::uint8_t { length, jump, drift, delay };

  std::string path;  // the value that it edits, for apply_change(): "faults[0].lasts"
  std::string name;  // "client-1 sleeps"
  std::string text;  // "12 s"
  std::string lane;  // the name of a node; empty for the lock service
  WorldTime from{};  // the fixed end
  WorldTime to{};    // the end that is dragged
  Kind kind = Kind::length;
  Duration lease{};  // for a drift: the duration that the drifting clock measures
};

/// Returns a handle for each of the first faults that occurred, and then one for the lease.
std::vector<DragHandle> drag_handles_of(const Outcome& outcome);

/// Returns the value for apply_change() that moves the handle to `end`, rounded to 100 ms.
std::string value_for_drag(const DragHandle& handle, WorldTime end);

}  // namespace lockstep::playground
