#include "cli/assess/test_files.hpp"

#include "cli/input/checkout.hpp"
#include "cli/output/result.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {

std::vector<OutputFile> page_files(const TestReport& report, const std::string& directory) {
  std::vector<OutputFile> files{{"index.html", reports::test_page(report)}};
  for (const Finding& finding : report.findings) {
    if (finding.kind == FindingKind::note || (report.verb != "test" && !has_run(finding))) continue;
    const Outcome& run = finding.run;
    files.push_back(
        {reports::scenario_file_of(finding), portable_scenario(run.scenario, directory)});
    files.push_back({reports::timeline_file_of(finding),
                     reports::timeline_page(run, {.finding = finding.kind})});
    std::ranges::move(log_files(run.logs, reports::log_prefix_of(finding)),
                      std::back_inserter(files));
  }
  return files;
}

std::vector<OutputFile> test_files(const FinishedTest& finished, const std::string& directory) {
  std::vector<OutputFile> files = page_files(finished.report, directory);
  files.insert(files.begin(), {"test.json", reports::test_json(finished.report)});
  return files;
}

void point_to_saved_runs(TestReport& report, const std::string& directory,
                         const VerbContext& context) {
  for (Finding& finding : report.findings) {
    if (finding.kind == FindingKind::note) continue;
    if (!finding.saved.empty()) {
      finding.reproduce = context.command("test", finding.saved);
    } else if (!directory.empty()) {
      finding.reproduce =
          context.command("test", path_in(directory, reports::scenario_file_of(finding)));
    }
  }
}

ExitCode exit_code_of(const FinishedTest& finished) {
  return finished.was_interrupted ? ExitCode::interrupted
                                  : exit_code_of(status_of(finished.report));
}

std::string test_output(const FinishedTest& finished, const std::string& directory,
                        const VerbContext& context) {
  return result_text(finished.report, exit_code_of(finished), context,
                     page_in(directory, "index.html"));
}

}  // namespace lockstep
