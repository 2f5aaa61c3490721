#pragma once
// `lockstep libraries --resume`: takes finished rows from an earlier result.

#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "cli/requests.hpp"
#include "programs/deployment/library.hpp"
#include "reports/assess/library_table.hpp"

namespace lockstep {

/// A digest of what decides the row's results: Lockstep's deciding sources, the test program and
/// its worker file, the library's version, the faults and the seeds.
std::string inputs_of(const deployment::Library& library, const reports::LibraryRow& row,
                      const LibrariesRequest& request);

/// Gives each row the results that `request.output` has for the same inputs, and returns the files
/// of their cells. `libraries` has the order of the rows.
std::vector<OutputFile> restore_rows(const std::vector<const deployment::Library*>& libraries,
                                     const LibrariesRequest& request, reports::LibraryTable& table);

}  // namespace lockstep
