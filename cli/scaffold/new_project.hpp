#pragma once
// The small projects that `lockstep new` writes: sdk/templates/ with the names put in.

#include <string>
#include <string_view>
#include <vector>

#include "cli/output/folder.hpp"
#include "cli/support/complaint.hpp"

namespace lockstep {

/// The files of a new project, their names relative to its folder. `what` is lock, program,
/// workload, fault or model; `on` is what the lock stands on. Names are like "my-lock".
Checked<std::vector<OutputFile>> new_project(const std::string& what, const std::string& name,
                                             const std::string& on);

/// What a lock may stand on: "redis", ..., "own-server".
std::vector<std::string> grounds();

}  // namespace lockstep
