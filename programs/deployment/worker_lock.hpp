#pragma once
// Registers a user's own program as a lock that Lockstep can test.

#include "core/program_run.hpp"

namespace lockstep {

/// Registers the lock and the workload `worker_lock`. Call it once, at the start of main.
void add_worker_lock();

}  // namespace lockstep
