#pragma once
// Reads the stacks that a JVM or a Go program has printed into a node's log after SIGQUIT.

#include <string>
#include <vector>

#include "core/source_line.hpp"

namespace lockstep {

/// The classes whose files are among `sources` are the program's own.
std::vector<CallStack> threads_of_jvm(const std::string& log,
                                      const std::vector<std::string>& sources);
/// Goroutines have no thread IDs. One that is in a system call gets this instead.
constexpr int goroutine_in_syscall = -1;
std::vector<CallStack> goroutines_in(const std::string& log);

}  // namespace lockstep
