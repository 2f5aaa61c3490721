#pragma once
// Serves the CPU's cycle counter from simulated time, and its random numbers from the seed. When a
// process maps code, such instructions are redirected to the vDSO. The files do not change.
// docs/decisions/0034-patch-hardware-reads.md says why they are not trapped instead.

#include <linux/seccomp.h>

#include "programs/sandbox/traced_thread.hpp"

namespace lockstep::programs {

/// The process must be stopped at the return from execve.
void emulate_hardware_in_executable(TracedThread& process);

/// Whether the call is an mmap of a private copy of code, as the dynamic loader makes it.
bool maps_library(const seccomp_notif& call);
/// Lets Linux execute such a call, and patches the new mapping.
void emulate_hardware_in_library(int listener, const seccomp_notif& call);

/// The bytes of an executable, with zeros where Lockstep redirects its code.
std::string without_emulated_code(const std::string& path);

}  // namespace lockstep::programs
