#pragma once
// Explains why the lock's own data store accepted a stale write.

#include <optional>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// Returns nothing if there was no such write, or if the resource is not in the lock's store.
std::optional<Reason> stale_write_reason(const Outcome& outcome);

}  // namespace lockstep::reports
