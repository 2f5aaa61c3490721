#pragma once
// A bug report for the maintainers of a published lock library.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep::reports {

/// The test program that showed the bug, and earlier reports of it.
struct ReportedProgram {
  std::string text;
  std::string language;            // for the Markdown code fence: "python"
  std::vector<std::string> known;  // URLs of earlier reports
};

/// Returns Markdown with the trigger, the effect, the fix, the event trace, the program, and the
/// command that reproduces the bug.
std::string library_report(const LibraryRow& row, const LibraryColumn& column,
                           const LibraryCell& cell, const ReportedProgram& program,
                           const Outcome& outcome);

}  // namespace lockstep::reports
