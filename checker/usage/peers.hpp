#pragma once
// Whether the clients of a run talk to each other.

#include "core/events.hpp"
#include "core/record.hpp"

namespace lockstep {

bool is_between_peers(const ObservedConnection& connection);

/// Each of them may then have a list of the others, and no service needs to know of their lock.
bool has_peers(const Record& record);

}  // namespace lockstep
