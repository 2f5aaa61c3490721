#pragma once
// The files that `lockstep libraries -o` writes for a failing cell.

#include <vector>

#include "cli/output/folder.hpp"
#include "core/outcome.hpp"
#include "programs/deployment/library.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

/// Returns the timeline and the scenario of `run`, and a report for the maintainers if it shows a
/// bug. Stores the file names in the cell, which belongs to `row`.
std::vector<OutputFile> cell_files(const deployment::Library& library,
                                   const reports::LibraryRow& row,
                                   const reports::LibraryColumn& column, reports::LibraryCell& cell,
                                   const Outcome& run);

}  // namespace lockstep
