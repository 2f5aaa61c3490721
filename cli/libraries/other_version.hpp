#pragma once
// Implements --against: another version of a library, to compare with the installed one.

#include <string>

#include "cli/support/complaint.hpp"
#include "programs/deployment/library.hpp"

namespace lockstep {

/// Returns the same program with another version of its first npm package, in its own directory.
/// Installs that version with npm on first use.
Checked<deployment::Library> other_version(const deployment::Library& library,
                                           const std::string& version);

}  // namespace lockstep
