#pragma once
// SET NX also fills caches and sets markers. A key is a lock only if the program treats it as one:
// a refused client waits or skips the work, and the key ends by its owner's release or its lease.

#include <set>
#include <string>

#include "core/events.hpp"

namespace lockstep::locks {

/// Names of keys, as without_ids gives them.
using KeyShapes = std::set<std::string>;

/// The keys that the programs set conditionally, but do not treat as locks. The log must be
/// finished.
KeyShapes find_plain_keys(const EventLog& log, const Record& record);

}  // namespace lockstep::locks
