#pragma once
// The table of `lockstep libraries` on the terminal: a line each, and what its words mean.

#include "cli/support/terminal.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

void tell_faults(const reports::LibraryTable& table, Terminal& terminal);
void tell_library(const reports::LibraryRow& row, Terminal& terminal);

/// Of the words that the table has, no others.
void tell_meaning(const reports::LibraryTable& table, Terminal& terminal);

}  // namespace lockstep
