#pragma once
// Ends the process with a message and ExitCode::bad_file when memory runs out. Forked children are
// not affected.

namespace lockstep {

/// Covers failed allocations in every thread. It is safe to call before static initialization.
void exit_on_failed_allocation();

/// Starts a thread that ends the process shortly before the kernel would kill it.
void start_memory_watchdog();

}  // namespace lockstep
