#pragma once
// Where the results of checks go besides the terminal.

#include <string>

#include "cli/support/complaint.hpp"
#include "cli/support/terminal.hpp"
#include "reports/export/check_report.hpp"

namespace lockstep {

/// Can tell_machines write the file `junit`? To be asked before a long run; empty: it need not.
/// `made`: the folder that will have been made by then; may be empty.
Checked<void> check_machines(const std::string& junit, const std::string& made = {});

/// GitHub finds a file only if its path starts at the top of the repository, GITHUB_WORKSPACE.
reports::CheckSuite in_workspace(reports::CheckSuite suite, const Terminal& terminal);

/// Writes JUnit's XML into the file `junit`, unless that is empty. Where GITHUB_ACTIONS is "true",
/// annotations go to err, and a table to the file that GITHUB_STEP_SUMMARY names.
Checked<void> tell_machines(const reports::CheckSuite& checks, const std::string& junit,
                            Terminal& terminal);

}  // namespace lockstep
