#pragma once

#include "programs/files/location.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

/// Waits as long as the node's disk takes to flush.
Task<void> await_disk(Kernel& kernel);
/// Whether a fault makes a sync of the file fail with EIO. Its data then stays unsynced.
bool sync_fails(Kernel& kernel, const Location& file);
/// Whether a fault has left no room for the file to grow.
bool growth_fails(Kernel& kernel, const Location& file);

}  // namespace lockstep::programs
