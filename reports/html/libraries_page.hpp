#pragma once
// The results of published lock libraries, as an HTML page or a Markdown table.

#include <string>

#include "reports/assess/library_table.hpp"

namespace lockstep::reports {

/// Returns a self-contained HTML file.
std::string libraries_page(const LibraryTable& table);
std::string libraries_markdown(const LibraryTable& table);

}  // namespace lockstep::reports
