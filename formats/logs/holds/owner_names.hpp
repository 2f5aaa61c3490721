#pragma once
// Decides who owns a lock in lines that name a host, a process, a thread and an owner.

#include "formats/logs/event_log.hpp"

namespace lockstep {

/// Afterward, a line's owner is its `host` and `who`. Its `process` is empty unless the host has
/// several that use locks. The hosts and the names of the locks must be resolved.
void resolve_owner_names(LogEvents& log);

}  // namespace lockstep
