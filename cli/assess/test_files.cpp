#include "cli/assess/test_files.hpp"

#include "cli/input/checkout.hpp"
#include "cli/output/explained_run.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {

std::vector<OutputFile> test_files(const FinishedTest& finished, const std::string& directory) {
  const reports::TestReport& report = finished.report;
  std::vector<OutputFile> files{{"test.json", test_json(report)},
                                {"index.html", test_page(report, finished.runs)}};
  for (std::size_t i = 0; i < report.findings.size(); ++i) {
    const reports::TestFinding& finding = report.findings[i];
    if (finding.kind == FindingKind::note) continue;
    const Outcome& run = finished.runs[i];
    files.push_back({scenario_file_of(finding), portable_scenario(run.scenario, directory)});
    files.push_back(
        {timeline_file_of(finding), reports::timeline_page(run, {.finding = finding.kind})});
    std::ranges::move(log_files(run.logs, log_prefix_of(finding)), std::back_inserter(files));
  }
  return files;
}

void point_to_saved_runs(reports::TestReport& report, const std::string& directory,
                         const VerbContext& context) {
  for (reports::TestFinding& finding : report.findings) {
    if (finding.kind == FindingKind::note) continue;
    if (!finding.saved.empty()) {
      finding.reproduce = context.command("test", finding.saved);
    } else if (!directory.empty()) {
      finding.reproduce = context.command("test", path_in(directory, scenario_file_of(finding)));
    }
  }
}

std::string test_output(const FinishedTest& finished, const std::string& directory,
                        const VerbContext& context) {
  const reports::TestReport& report = finished.report;
  reports::TextOptions text = text_options(context, context.verbose);
  text.exit_code = static_cast<int>(finished.code);
  if (!directory.empty()) text.report = path_in(directory, "index.html");
  if (!report.findings.empty() && is_open(report.findings.front())) {
    text.reproduce = report.findings.front().reproduce;
  }
  return test_text(report, text);
}

}  // namespace lockstep
