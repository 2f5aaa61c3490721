#pragma once
// Saves the new findings of a test in a directory that a team can commit. A shard puts them into
// its result instead, and the merge saves those of the whole test.

#include <map>
#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "engine/test/test_runner.hpp"

namespace lockstep {

/// The file of a shard's result that has them.
constexpr const char* shard_findings_name = "findings.json";

struct NewFinding {
  FindingNotes notes;
  std::string scenario;
};

struct NewFindings {
  std::string directory{};
  std::vector<std::string> known{};  // the names of the findings that it had when the test began
  std::map<std::string, NewFinding> by_name{};  // in the report
  std::vector<std::string> unchecked_races{};   // see races_of_other_shards
};

/// Each open finding that no saved one shows; none if the job saves no findings.
NewFindings new_findings_of(const TestJob& job, const FinishedTest& finished);

/// Saves the one with that name, if there is one, and notes its path in `finding`. It never changes
/// an existing file.
void save_finding(const NewFindings& findings, const std::string& name, Finding& finding,
                  TestReport& report);

OutputFile shard_findings_file(const NewFindings& findings);
/// Empty for a result without that file, such as one of an undivided test.
Checked<NewFindings> read_shard_findings(const std::string& result_directory);

}  // namespace lockstep
