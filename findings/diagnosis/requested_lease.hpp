#pragma once
// Finds the lease of one hold. A simulated lock has it in its settings. For a real program, it is
// the TTL that the program asked for.

#include "core/outcome.hpp"

namespace lockstep {

/// Returns zero if the hold has no lease, or if its length is unknown.
Duration lease_of(const Outcome& outcome, const Belief& hold);

}  // namespace lockstep
