#pragma once
// Writes libraries.json, and reads its rows again.

#include <string>
#include <vector>

#include "reports/assess/library_table.hpp"

namespace lockstep {

std::string libraries_json(const reports::LibraryTable& table);

/// The rows that have `inputs`, with their names and results only. None if the text is not such a
/// file.
std::vector<reports::LibraryRow> finished_rows_in(const std::string& json);

}  // namespace lockstep
