#pragma once
// Finds the saved findings of a test's target, and prepares their runs.

#include <string>

#include "cli/input/project_file.hpp"
#include "engine/test/test_runner.hpp"

namespace lockstep {

/// FindingNotes::target for the findings that the job saves.
std::string target_key(const TestJob& job);

/// The lockstep.toml that describes today's version of a finding's target; empty if there is none.
Checked<std::string> project_for_finding(const std::string& finding);

/// Findings are saved for the user's own code, and by default only below the current directory.
void choose_findings_directory(TestJob& job, const ProjectFile& project, bool is_scenario);

/// Adds a finding to the job, with the target as it is today.
Checked<void> add_saved_finding(TestJob& job, const std::string& path);
/// Adds all of the target's findings, whatever faults the job selects. An unusable one forbids a
/// pass.
void add_saved_findings(TestJob& job);

}  // namespace lockstep
