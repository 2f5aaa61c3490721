#pragma once
// The risks that --accept and the table [accept] name, and the margins that they rely on.

#include "cli/input/project_file.hpp"
#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

Checked<void> accept_typed_risks(TestJob& job);
/// A margin from the command line wins over that of the file.
Checked<void> accept_risks_of_file(TestJob& job, const ProjectFile& project);

/// The reason for which a risk is accepted, which is empty for --accept.
std::optional<std::string> acceptance_of(const TestJob& job, const std::string& risk);

/// A margin that the user relies on, but that could not be measured, rules out a pass.
void check_margins(TestReport& report);

}  // namespace lockstep
