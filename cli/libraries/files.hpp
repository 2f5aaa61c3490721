#pragma once
// What `lockstep libraries -o` keeps of the cells that show something.

#include <vector>

#include "cli/libraries/trial.hpp"
#include "cli/output/folder.hpp"
#include "programs/workers/library.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

/// The story and the scenario of each such cell and, where the library can mend it, a report for
/// its maintainers. The rows of the table are in the order of the libraries, their cells in that of
/// the trials; the cells are told the names of their files.
std::vector<OutputFile> library_files(reports::LibraryTable& table,
                                      const std::vector<const workers::Library*>& libraries,
                                      const std::vector<const LibraryTrial*>& trials,
                                      unsigned workers);

}  // namespace lockstep
