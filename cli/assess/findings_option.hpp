#pragma once
// Which saved findings a request for a test names, and where it saves new ones.

#include <optional>
#include <string>

#include "cli/input/project_file.hpp"
#include "cli/requests.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

/// The lockstep.toml that describes today's version of a finding's target; empty if there is none.
Checked<std::string> project_for_finding(const std::string& finding);

/// Gives the job its directory of findings and its saved runs. Findings are saved for the user's
/// own code, and by default only below the current directory.
Checked<void> add_saved_runs(TestJob& job, const TestRequest& request, const ProjectFile& project,
                             bool is_scenario);

}  // namespace lockstep
