#pragma once
// Detects a release that the network delayed until its sender had acquired the lock again.

#include "core/outcome.hpp"

namespace lockstep {

/// Returns the delayed release call that can have caused `end`, or null.
const Op* late_release(const Outcome& outcome, const ServiceEvent& end);

}  // namespace lockstep
