#pragma once
// What goes wrong in a published lock library, told to those who can mend it.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep::reports {

/// The program that showed it, and what is known of it already.
struct ReportedProgram {
  std::string text;
  std::string language;            // as Markdown marks code: "python"
  std::vector<std::string> known;  // addresses of reports
};

/// Markdown: when it happens, what comes of it, what would end it, the story, the program, and the
/// command that shows it again.
std::string library_report(const LibraryRow& row, const LibraryColumn& column,
                           const LibraryCell& cell, const ReportedProgram& program,
                           const Outcome& outcome);

}  // namespace lockstep::reports
