// lockstep test: says whether a lock is safe, and what to change.
#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "backends/backend.hpp"
#include "cli/assess/dry_run.hpp"
#include "cli/assess/new_findings.hpp"
#include "cli/assess/test_files.hpp"
#include "cli/assess/test_request.hpp"
#include "cli/check/output.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/project_file.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/result.hpp"
#include "cli/output/terminal_observer.hpp"
#include "engine/test/same_work.hpp"
#include "programs/copies/copy_store.hpp"
#include "programs/limit_variable.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

/// Parallel CI jobs may each test another target, so only --shard splits a test.
Checked<Shard> shard_of(const TestRequest& request, const Terminal& terminal) {
  if (request.shard.empty()) return Shard{};
  const auto shard =
      choose_shard(request.shard == "auto" ? "" : request.shard, terminal.environment);
  if (!shard) return wrong_usage(shard.error(), "--shard " + request.shard);
  return *shard;
}

/// The subdirectory of -o for one of several targets, such as "2-worker.py".
std::string directory_name_for(const TestJob& job, std::size_t index) {
  constexpr std::size_t longest_name = 60;
  std::string name = job.target.substr(job.target.find_last_of('/', job.target.size() - 2) + 1);
  std::erase_if(name, [](unsigned char c) {
    return std::isalnum(c) == 0 && c != '.' && c != '-' && c != '_';
  });
  return fmt::format("{}-{}", index + 1, name.substr(0, longest_name));
}

/// The name of a lock wins over a directory of findings with that name.
std::vector<std::string> targets_of(const TestRequest& request) {
  if (request.targets.empty()) return expand_targets({});
  std::vector<std::string> all;
  for (const std::string& target : request.targets) {
    const std::vector<std::string> one{target};
    std::ranges::copy(find_backend(target) != nullptr ? one : expand_targets(one),
                      std::back_inserter(all));
  }
  return all;
}

bool shows_every_cause(const TestRequest& request, const VerbContext& context) {
  const auto& environment = context.terminal.environment;
  return context.json || context.verbose || !request.output.empty() || !request.junit.empty() ||
         !request.exports.empty() || (environment && environment("GITHUB_ACTIONS") == "true");
}

void warn_about_invalid_limits(std::ostream& out) {
  for (const char* name : {programs::cache_limit_variable, programs::copies_limit_variable}) {
    const char* const value = std::getenv(name);
    if (value == nullptr || *value == '\0' || programs::limit_from_variable(name)) continue;
    out << "warning: " << name << " is ignored. Set it to a whole number of MiB, such as 2048\n";
  }
}

/// These lines depend on the machine's speed, so they are no part of the report.
void print_copies(std::ostream& out) {
  if (programs::limit_from_variable(programs::copies_limit_variable) == 0U)
    out << "Nothing was copied, because " << programs::copies_limit_variable << " is 0\n";
  for (const auto& [node, starts] : programs::CopyStore::instance().statistics()) {
    if (starts.copies == 0) {
      out << node << " always started afresh: " << starts.obstacle << "\n";
      continue;
    }
    out << node << " started from a copy "
        << (starts.copies == 1 ? "once" : std::to_string(starts.copies) + " times") << "\n";
  }
}

/// Checks all targets and their output directories before the first test starts.
Checked<std::vector<TestJob>> jobs_of(const TestRequest& request, const Shard& shard,
                                      const VerbContext& context) {
  const std::vector<std::string> targets = targets_of(request);
  if (targets.size() > 1 && (request.dry_run || shard.count > 1))
    return wrong_usage("this option needs a single target",
                       request.dry_run ? "--dry-run" : "--shard");
  std::vector<TestJob> jobs;
  for (const std::string& target : targets) {
    TestRequest one = request;
    one.scenario.lock = target;
    Checked<TestJob> job = test_job_of(one);
    if (!job) return complain(job.error());
    job->shard = shard;
    job->shows_every_cause = shows_every_cause(request, context);
    if (targets.size() > 1 && !request.output.empty()) {
      const std::string output = path_in(request.output, directory_name_for(*job, jobs.size()));
      if (const Checked<void> ok = check_output(output); !ok) return complain(ok.error());
    }
    jobs.push_back(std::move(*job));
  }
  return jobs;
}

FinishedTest watched_test(const TestJob& job, Terminal& terminal) {
  TerminalObserver observer(terminal);
  return run_test(job, observer);
}

/// `output` is the target's own directory, or empty.
FinishedTest test_target(const TestJob& job, const TestRequest& request, const std::string& output,
                         const VerbContext& context) {
  note_checkout(job.options.base, job.target, context.terminal);
  FinishedTest finished = watched_test(job, context.terminal);
  if (request.shard.empty()) {  // Otherwise the merge saves them.
    const NewFindings findings = new_findings_of(job, finished);
    for (Finding& finding : finished.report.findings)
      save_finding(findings, name_of(finding), finding, finished.report);
  }
  point_to_saved_runs(finished.report, output, context);
  return finished;
}

reports::CheckSuite suite_of_all(const std::vector<TestReport>& results) {
  if (results.size() == 1) return reports::test_suite(results.front());
  reports::CheckSuite all{"lockstep test", std::to_string(results.front().seed), {}};
  for (const TestReport& report : results) {
    const reports::CheckSuite suite = reports::test_suite(report);
    for (reports::CheckCase one : suite.cases) {
      one.name = report.subject + "/" + one.name;
      all.cases.push_back(std::move(one));
    }
    for (const std::string& warning : suite.warnings)
      all.warnings.push_back(report.subject + ": " + warning);
  }
  return all;
}

/// What the tests of all targets have found, and the files for the top of the output directory.
struct TestResults {
  std::vector<TestReport> reports{};
  std::vector<OutputFile> files{};
  ExitCode code = ExitCode::met;
};

TestResults test_one(const TestJob& job, const TestRequest& request, const VerbContext& context) {
  const std::string& output = request.output;
  const FinishedTest finished = test_target(job, request, output, context);
  // The result is printed first, so that it is not lost if a file cannot be written.
  context.terminal.out << (context.json ? reports::test_json(finished.report)
                                        : test_output(finished, output, context))
                       << std::flush;
  TestResults results{.reports = {finished.report}, .code = exit_code_of(finished)};
  if (output.empty()) return results;
  results.files = test_files(finished, output);
  if (!request.shard.empty() && !job.findings_directory.empty())
    results.files.push_back(shard_findings_file(new_findings_of(job, finished)));
  return results;
}

/// Prints and saves the result of one of several targets.
Checked<void> add_result(const FinishedTest& finished, const std::string& output,
                         const VerbContext& context, TestResults& results) {
  Terminal& terminal = context.terminal;
  if (!context.json && !terminal.quiet)
    terminal.out << test_output(finished, output, context) << "\n" << std::flush;
  // The table of all targets needs no runs, and their traces are large.
  for (Finding& finding : results.reports.emplace_back(finished.report).findings) finding.run = {};
  const bool was_interrupted = finished.was_interrupted || results.code == ExitCode::interrupted;
  results.code =
      was_interrupted ? ExitCode::interrupted : worse(results.code, exit_code_of(finished));
  if (output.empty()) return {};
  return write_output(output, test_files(finished, output), terminal);
}

Checked<TestResults> test_several(const std::vector<TestJob>& jobs, const TestRequest& request,
                                  const VerbContext& context) {
  const std::string& output = request.output;
  TestResults results;
  // The margins of compared locks are final only when all of them have been tested.
  const bool compares = compares_models(jobs);
  std::vector<FinishedTest> waiting;
  std::vector<std::string> directories;
  const auto output_of = [&](std::size_t index) {
    return output.empty() ? "" : path_in(output, directories[index]);
  };
  for (const TestJob& job : jobs) {
    directories.push_back(directory_name_for(job, directories.size()));
    waiting.push_back(test_target(job, request, output_of(directories.size() - 1), context));
    const bool is_last = waiting.back().was_interrupted || &job == &jobs.back();
    if (compares && !is_last) continue;
    if (compares) measure_with_same_work(jobs, waiting, TerminalObserver(context.terminal));
    for (const FinishedTest& finished : std::exchange(waiting, {})) {
      const Checked<void> ok =
          add_result(finished, output_of(results.reports.size()), context, results);
      if (!ok) return complain(ok.error());
    }
    if (is_last) break;
  }
  reports::TextOptions text = text_options(context, false);
  text.exit_code = static_cast<int>(results.code);
  results.files = {{"test.json", reports::tests_json(results.reports)}};
  if (!output.empty()) {
    results.files.push_back({"index.html", reports::tests_page(results.reports, directories)});
    text.report = path_in(output, "index.html");
  }
  context.terminal.out << (context.json ? results.files.front().content
                                        : reports::tests_text(results.reports, text))
                       << std::flush;
  return results;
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
  const Checked<std::vector<TestJob>> jobs = jobs_of(request, *shard, context);
  if (!jobs) return complain(jobs.error());
  warn_about_invalid_limits(context.terminal.err);
  if (request.dry_run) return print_dry_run(jobs->front(), request, context);

  Checked<TestResults> results =
      jobs->size() == 1 ? Checked<TestResults>(test_one(jobs->front(), request, context))
                        : test_several(*jobs, request, context);
  if (!results) return complain(results.error());
  if (context.verbose && !context.terminal.quiet) print_copies(context.terminal.err);
  const reports::CheckSuite suite = suite_of_all(results->reports);
  const auto exported = write_exports(*exports, in_workspace(suite, context.terminal));
  if (!exported) return complain(exported.error());
  if (saves) {
    results->files.insert(results->files.end(), exported->begin(), exported->end());
    if (const Checked<void> ok = write_output(request.output, results->files, context.terminal);
        !ok)
      return complain(ok.error());
  }
  const Checked<void> written = tell_machines(suite, request.junit, context.terminal);
  if (!written) return complain(written.error());
  return results->code;
}

}  // namespace lockstep
