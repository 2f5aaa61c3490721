#pragma once
// The files that `lockstep libraries -o` writes for failing cells.

#include <vector>

#include "cli/libraries/trial.hpp"
#include "cli/output/folder.hpp"
#include "programs/deployment/library.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

/// Returns a timeline and a scenario for each failing cell, and a report for the maintainers if the
/// library can fix the failure. Stores the file names in the cells. The table's rows must be in the
/// order of `libraries`, and its columns in the order of `trials`.
std::vector<OutputFile> library_files(reports::LibraryTable& table,
                                      const std::vector<const deployment::Library*>& libraries,
                                      const std::vector<const LibraryTrial*>& trials,
                                      unsigned workers);

}  // namespace lockstep
