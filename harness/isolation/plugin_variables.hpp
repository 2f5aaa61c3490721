#pragma once
// Shows whether a run has changed the global and static variables of the loaded plugins.

#include <optional>
#include <string>

namespace lockstep {

/// Adds the variables of the shared library that contains this address. Call it before any run.
void watch_variables_of_library(const void* address);

/// Returns their current bytes. Returns nothing if no library is watched, which is the case for a
/// lock that is linked into a test program.
std::optional<std::string> variables_of_plugins();

}  // namespace lockstep
