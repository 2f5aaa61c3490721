#pragma once
// The files that `-o` gets from a test.

#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "cli/verbs.hpp"
#include "engine/test/test_runner.hpp"

namespace lockstep {

/// index.html, and the scenario, the timeline and the logs of each finding.
std::vector<OutputFile> page_files(const TestReport& report, const std::string& directory);
/// Those and test.json.
std::vector<OutputFile> test_files(const FinishedTest& finished, const std::string& directory);

/// Gives each finding the command for its saved run. `directory` is empty if there is no -o.
void point_to_saved_runs(TestReport& report, const std::string& directory,
                         const VerbContext& context);

ExitCode exit_code_of(const FinishedTest& finished);

/// The terminal output of one target.
std::string test_output(const FinishedTest& finished, const std::string& directory,
                        const VerbContext& context);

}  // namespace lockstep
