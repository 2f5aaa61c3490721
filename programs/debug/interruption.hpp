#pragma once
// Lets other tools stop the threads of a node. A thread that waits for Lockstep's reply reacts only
// to SIGKILL (SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV in seccomp(2)), so ptrace would wait forever.
// Its call is therefore answered with the code that makes Linux restart it after the stop.

#include <optional>
#include <string>
#include <vector>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {

/// Runs a program of the host that looks at `process`, and returns its standard output. Returns
/// nothing if it is not installed. Afterwards, each thread waits in the same call as before.
std::optional<std::string> run_beside(Kernel& kernel, const Process& process,
                                      std::vector<std::string> command);

/// Stops all processes as SIGSTOP does. They cannot run again.
void stop_processes(Kernel& kernel);

}  // namespace lockstep::programs
