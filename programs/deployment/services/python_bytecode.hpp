#pragma once
// Compiles the modules that a Python program imports at its start, if they have no bytecode. The
// result depends only on the program and its files, so a run is the same with an empty cache.

#include <string>

#include "programs/deployment/config/deployment.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

/// A directory for use_bytecode(); empty if the group's program would gain little. The first call
/// may simulate its start, so no program of this thread may be running.
Result<std::string> bytecode_of(const NodeGroup& group, Duration start_date);

/// Does nothing if `directory` is empty.
void use_bytecode(programs::Program& program, const std::string& directory);

}  // namespace lockstep::deployment
