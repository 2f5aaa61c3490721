#pragma once
// Keeps the findings of a test in a directory that a team can commit, and prepares them for the
// next test.

#include <string>
#include <vector>

#include "cli/assess/test_runner.hpp"
#include "cli/input/project_file.hpp"

namespace lockstep {

constexpr const char* default_findings_directory = "lockstep-findings";

/// The lockstep.toml that describes today's version of a finding's target; empty if there is none.
Checked<std::string> project_for_finding(const std::string& finding);

/// Findings are saved for the user's own code, and by default only below the current directory.
void choose_findings_directory(TestJob& job, const ProjectFile& project, bool is_scenario);

/// Adds a finding to the job, with the target as it is today.
Checked<void> add_saved_finding(TestJob& job, const std::string& path);
/// Adds those in the job's directory that belong to its target. An unusable one causes a warning.
void add_saved_findings(TestJob& job);

/// Adds the result of each saved run to the report.
void report_saved_runs(const TestJob& job, const std::vector<assess::SavedResult>& results,
                       bool could_show_fix, reports::TestReport& report);

/// If the target is a finding whose statement is gone, returns a job that tries its faults at all
/// of today's points instead.
std::optional<TestJob> job_for_retired_finding(TestJob job, const reports::TestReport& report);

/// Saves each open finding that no saved one shows. It never changes an existing file.
void save_findings(const TestJob& job, FinishedTest& finished);

}  // namespace lockstep
