#pragma once
// The files under /proc whose real content describes the host or differs between runs.

#include <optional>
#include <string>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

/// The content that `reader` gets for `path`; none if the real file is right.
std::optional<std::string> simulated_proc_file(Kernel& kernel, const Thread& reader,
                                               const std::string& path);

/// Whether `path` is under /proc/PID for a process that is not one of the node's programs, such as
/// the stopped process that later runs are copied from.
bool is_hidden_process(Kernel& kernel, const std::string& path);

}  // namespace lockstep::programs
