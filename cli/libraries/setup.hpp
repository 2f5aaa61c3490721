#pragma once
// Finds the test programs of `lockstep libraries`, and installs the libraries that they use.

#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "programs/deployment/library.hpp"

namespace lockstep {

/// Returns libraries/ or data/libraries/ if the working directory has test programs there.
/// Otherwise returns the user's copy of those that come with Lockstep, and makes it on first use.
/// A copy is needed because the prefix may be read-only, and Node.js looks for packages beside a
/// program.
Checked<std::string> default_library_directory();

/// The libraries that come with Lockstep, for shell completion. It writes no files.
std::vector<deployment::Library> list_shipped_libraries();

/// Runs data/libraries/install.sh, which prints its progress to stderr. All libraries must be from
/// one directory.
Checked<void> install_libraries(const std::vector<const deployment::Library*>& libraries);

}  // namespace lockstep
