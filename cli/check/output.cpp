#include "cli/check/output.hpp"

#include <filesystem>
#include <fstream>

#include "cli/output/file.hpp"
#include "cli/support/workflow_filter.hpp"

namespace lockstep {

Checked<void> check_machines(const std::string& junit, const std::string& made) {
  return junit.empty() || lies_in(junit, made) ? Checked<void>() : check_output_file(junit);
}

namespace {

/// GitHub shows an annotation beside a file only if its path starts at the top of the repository.
reports::CheckSuite in_workspace(reports::CheckSuite suite, const Terminal& terminal) {
  const auto workspace = terminal.environment("GITHUB_WORKSPACE");
  for (reports::CheckCase& one : suite.cases) {
    std::error_code absent;
    if (!workspace || !std::filesystem::exists(one.file, absent)) continue;
    const std::filesystem::path file = std::filesystem::relative(one.file, *workspace, absent);
    if (!file.empty() && *file.begin() != "..") one.file = file;
  }
  return suite;
}

}  // namespace

Checked<void> tell_machines(const reports::CheckSuite& suite, const std::string& junit,
                            Terminal& terminal) {
  if (terminal.environment && terminal.environment("GITHUB_ACTIONS") == "true") {
    std::ostream(WorkflowFilter::bypass(terminal.err))
        << reports::github_annotations(in_workspace(suite, terminal)) << std::flush;
    if (const auto summary = terminal.environment("GITHUB_STEP_SUMMARY")) {
      std::ofstream(*summary, std::ios::app) << reports::step_summary(suite);
    }
  }
  return junit.empty() ? Checked<void>() : write_whole_file(junit, reports::junit_xml(suite));
}

}  // namespace lockstep
