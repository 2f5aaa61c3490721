#include "cli/assess/test_files.hpp"

#include "cli/input/checkout.hpp"
#include "cli/output/explained_run.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {

std::vector<OutputFile> test_files(const FinishedTest& finished, const std::string& directory) {
  const TestReport& report = finished.report;
  std::vector<OutputFile> files{{"test.json", reports::test_json(report)},
                                {"index.html", reports::test_page(report)}};
  for (const Finding& finding : report.findings) {
    if (finding.kind == FindingKind::note) continue;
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
  const TestReport& report = finished.report;
  reports::TextOptions text = text_options(context, context.verbose);
  text.exit_code = static_cast<int>(exit_code_of(finished));
  if (!directory.empty()) text.report = path_in(directory, "index.html");
  if (!report.findings.empty() && is_open(report.findings.front())) {
    text.reproduce = report.findings.front().reproduce;
  }
  return reports::test_text(report, text);
}

}  // namespace lockstep
