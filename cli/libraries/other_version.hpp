#pragma once
// Another version of a library, to be compared with the one that is installed.

#include <string>

#include "cli/support/complaint.hpp"
#include "programs/workers/library.hpp"

namespace lockstep {

/// The same program with another version of its first npm package, in a folder of its own. Installs
/// it with npm, unless that was done before.
Checked<workers::Library> other_version(const workers::Library& library,
                                        const std::string& version);

}  // namespace lockstep
