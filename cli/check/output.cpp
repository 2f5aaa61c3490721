#include "cli/check/output.hpp"

#include <filesystem>
#include <fstream>

#include "cli/output/file.hpp"
#include "cli/support/workflow_filter.hpp"

namespace lockstep {

Checked<void> check_machines(const std::string& junit, const std::string& made) {
  return junit.empty() || lies_in(junit, made) ? Checked<void>() : check_output_file(junit);
}

reports::CheckSuite in_workspace(reports::CheckSuite suite, const Terminal& terminal) {
  const auto workspace =
      terminal.environment ? terminal.environment("GITHUB_WORKSPACE") : std::nullopt;
  const auto rebase = [&](std::string& path) {
    std::error_code absent;
    if (!workspace || !std::filesystem::exists(path, absent)) return;
    const std::filesystem::path file = std::filesystem::relative(path, *workspace, absent);
    if (!file.empty() && *file.begin() != "..") path = file;
  };
  for (reports::CheckCase& one : suite.cases) {
    rebase(one.file);
    for (SourceLine& line : one.step_lines) rebase(line.file);
  }
  return suite;
}

Checked<void> tell_machines(const reports::CheckSuite& checks, const std::string& junit,
                            Terminal& terminal) {
  const reports::CheckSuite suite = in_workspace(checks, terminal);
  if (terminal.environment && terminal.environment("GITHUB_ACTIONS") == "true") {
    std::ostream(WorkflowFilter::bypass(terminal.err))
        << reports::github_annotations(suite) << std::flush;
    if (const auto summary = terminal.environment("GITHUB_STEP_SUMMARY")) {
      std::ofstream(*summary, std::ios::app) << reports::step_summary(suite);
    }
  }
  return junit.empty() ? Checked<void>() : write_whole_file(junit, reports::junit_xml(suite));
}

}  // namespace lockstep
