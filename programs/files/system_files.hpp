#pragma once
// The files that describe the machine and its neighbors, which each node has its own version of.

#include <optional>
#include <string>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

/// The content that `reader` gets for the absolute `path`; none if it gets the real file.
std::optional<std::string> simulated_system_file(Kernel& kernel, const Thread& reader,
                                                 const std::string& path);

/// A container may change files such as /etc/hosts. This puts the simulated content on its disk,
/// from which it is read afterwards.
void before_system_file_change(Kernel& kernel, const Thread& writer, const std::string& path);

/// Whether programs must find nothing at `path`.
bool is_hidden_file(Kernel& kernel, const std::string& path);

}  // namespace lockstep::programs
