#pragma once
// Removes the reads of the CPU's cycle counter from Go programs. Go's runtime seeds its scheduler
// from that counter, so without this patch two runs of one seed differ from their first messages.
// MariaDB gets the same patch, because THD::init seeds the challenge of each login from it.
//
// All other programs get hardware_emulation.hpp. These two keep this patch because it also works
// on arm64.
//
// The patch changes only the memory of such a process, and only a read that is followed by the
// instruction that uses its result. If a future Go compiles the read differently, it stays
// unpatched, and the determinism check reports that two runs differ.

#include <string>

namespace lockstep::programs {

bool is_go_executable(const std::string& path);

/// Returns false if the process runs no such program. It must be stopped at its first instruction.
bool hide_cycle_counter(int pid);

}  // namespace lockstep::programs
