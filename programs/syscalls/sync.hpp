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
/// Whether a fault has left no room for this entry in the shared directory. An entry that exists
/// needs none, and neither does one whose directory is missing.
bool creation_fails(Kernel& kernel, const Location& entry);
/// The errno with which a fault fails a write to a shared file, or 0.
int shared_write_error(Kernel& kernel, const Location& file, bool extends);

}  // namespace lockstep::programs
