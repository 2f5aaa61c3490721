#pragma once
// The results of published lock libraries as an HTML page.

#include <string>

#include "reports/assess/library_table.hpp"

namespace lockstep::reports {

/// Returns a self-contained HTML file.
std::string libraries_page(const LibraryTable& table);

}  // namespace lockstep::reports
