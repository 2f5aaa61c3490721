#pragma once
// Infers locks from the keys of ZooKeeper sessions and etcd leases. Semaphores, read locks,
// elections and registries have such keys too, so the run must show that one owner keeps others
// out.

#include <vector>

#include "core/events.hpp"

namespace lockstep::locks {

/// Returns the grants of those locks, and adds their operations to the events.
std::vector<ObservedGrant> infer_session_locks(EventLog& log, const Record& record, WorldTime now);

}  // namespace lockstep::locks
