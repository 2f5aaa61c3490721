// lockstep test: says whether a lock is safe, and what to change.
#include "cli/assess/dry_run.hpp"
#include "cli/assess/test_runner.hpp"
#include "cli/check/output.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/output/exports.hpp"
#include "cli/verbs.hpp"
#include "formats/scenario/toml.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {
namespace {

std::vector<OutputFile> result_files(const FinishedTest& finished) {
  const reports::TestReport& report = finished.report;
  std::vector<OutputFile> files{{"test.json", test_json(report)},
                                {"index.html", test_page(report)}};
  for (std::size_t i = 0; i < report.findings.size(); ++i) {
    const reports::TestFinding& finding = report.findings[i];
    if (finding.kind == FindingKind::note) continue;
    const Outcome& run = finished.runs[i];
    files.push_back({scenario_file_of(finding), write_scenario(run.scenario)});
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
    finding.reproduce = context.command("explain", path_in(directory, scenario_file_of(finding)));
  }
}

void print_result(const FinishedTest& finished, const TestRequest& request,
                  const VerbContext& context) {
  const reports::TestReport& report = finished.report;
  reports::TextOptions text = text_options(context, request.verbose);
  text.exit_code = static_cast<int>(finished.code);
  if (!request.output.empty()) text.report = path_in(request.output, "index.html");
  if (!report.findings.empty() && is_open(report.findings.front())) {
    text.reproduce = report.findings.front().reproduce;
  }
  context.terminal.out << (context.json ? test_json(report) : test_text(report, text))
                       << std::flush;
}

/// Parallel CI jobs may each test another target, so only --shard splits a test.
Checked<Shard> shard_of(const TestRequest& request, const Terminal& terminal) {
  if (request.shard.empty()) return Shard{};
  const auto shard =
      choose_shard(request.shard == "auto" ? "" : request.shard, terminal.environment);
  if (!shard) return wrong_usage(shard.error(), "--shard " + request.shard);
  return *shard;
}

}  // namespace

Checked<ExitCode> test_lock(const TestRequest& typed, VerbContext context) {
  const Checked<Shard> shard = shard_of(typed, context.terminal);
  if (!shard) return complain(shard.error());
  TestRequest request = typed;
  request.output = with_shard(request.output, *shard);
  const bool saves = !request.output.empty();
  if (saves) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::checks, request.output);
  if (!exports) return complain(exports.error());
  const Checked<void> writable = check_machines(request.junit, request.output);
  if (!writable) return complain(writable.error());
  Checked<TestJob> job = test_job_of(request);
  if (!job) return complain(job.error());
  job->shard = *shard;
  if (request.dry_run) return dry_run(*job, context);

  FinishedTest finished = run_test(*job, context.terminal);
  if (saves) point_to_saved_runs(finished.report, request.output, context);
  // The result is printed first, so that it is not lost if a file cannot be written.
  print_result(finished, request, context);
  const reports::CheckSuite suite = test_suite(finished.report);
  const auto exported = write_exports(*exports, suite);
  if (!exported) return complain(exported.error());
  if (saves) {
    std::vector<OutputFile> files = result_files(finished);
    files.insert(files.end(), exported->begin(), exported->end());
    if (const Checked<void> ok = write_output(request.output, files, context.terminal); !ok) {
      return complain(ok.error());
    }
  }
  const Checked<void> written = tell_machines(suite, request.junit, context.terminal);
  if (!written) return complain(written.error());
  return finished.code;
}

}  // namespace lockstep
