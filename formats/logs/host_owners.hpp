#pragma once
// Decides who owns a lock in logs that name both hosts and threads.

#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Ignores what one host reports about another host that has its own log, and drops the thread
/// name of a host on which only one thread uses locks.
void resolve_host_owners(std::vector<LockEvent>& events);

}  // namespace lockstep
