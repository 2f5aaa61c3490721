#pragma once
// Helpers for the child process that runs a plugin's code.

#include <cstdint>
#include <mutex>

namespace lockstep {

/// Hold this mutex from creating a child's pipe until the parent has closed the write end.
/// Otherwise another child could inherit that end and keep the pipe open.
///
/// The first call runs a short simulation to initialize the function-local statics. A child would
/// wait forever for a static that another thread was initializing at the time of the fork.
std::mutex& fork_mutex();

/// Returns the size of this process's address space, in bytes.
std::uint64_t mapped_bytes();

/// Sets the soft and the hard limit of a resource (RLIMIT_...), so that it cannot be raised again.
void set_resource_limit(int resource, std::uint64_t value);

}  // namespace lockstep
