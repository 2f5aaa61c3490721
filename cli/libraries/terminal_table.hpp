#pragma once
// The results of `lockstep libraries` for a terminal: the libraries of each store with the safest
// first, and how to handle their risks.

#include "cli/support/terminal.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

void print_libraries(const reports::LibraryTable& table, Terminal& terminal);

}  // namespace lockstep
