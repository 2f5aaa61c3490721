#pragma once
// Removes the reads of the CPU's cycle counter from Go programs. Go's runtime seeds its scheduler
// from that counter, so without this patch two runs of one seed differ from their first messages.
// MariaDB gets the same patch, because THD::init seeds the challenge of each login from it.
//
// PR_SET_TSC is no alternative. It turns each read into a SIGSEGV, which kills Go programs and
// glibc's loader unless a tracer or a handler inside the program emulates the instruction.
//
// The patch changes only the memory of such a process, and only a read that is followed by the
// instruction that uses its result. If a future Go compiles the read differently, it stays
// unpatched, and the determinism check reports that two runs differ.

#include <string>

namespace lockstep::programs {

bool is_go_executable(const std::string& path);

/// Patches the process if it runs such a program. It must be stopped before its first instruction.
void hide_cycle_counter(int pid);

}  // namespace lockstep::programs
