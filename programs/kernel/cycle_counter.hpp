#pragma once
// Go draws the seeds of its scheduler from the processor's cycle counter, which differs in each
// run.

#include <string>

namespace lockstep::programs {

bool is_go_executable(const std::string& path);

/// In a Go program, stopped before its first instruction, reading the counter gives 0 from now on.
void hide_cycle_counter(int pid);

}  // namespace lockstep::programs
