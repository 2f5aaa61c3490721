#pragma once
// The positive control of a comparison: what the traffic shows as changed must be in its data.

#include <set>
#include <string>

#include "core/outcome.hpp"

namespace lockstep::directed {

/// The tables and keys, without IDs, that the compared units of a serial order have certainly
/// changed, although the run's data is the same as without those units.
std::set<std::string> unseen_writes_of(const Outcome& serial);

}  // namespace lockstep::directed
