#pragma once
// The results of published lock libraries in Markdown, as docs/libraries.md shows them.

#include <string>

#include "reports/assess/library_table.hpp"

namespace lockstep::reports {

/// The recommendations, and a table for each store.
std::string libraries_markdown(const LibraryTable& table);

}  // namespace lockstep::reports
