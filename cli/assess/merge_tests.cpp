#include "cli/assess/merge_tests.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/assess/new_findings.hpp"
#include "cli/output/folder.hpp"
#include "cli/output/result.hpp"
#include "engine/saved/saved_results.hpp"
#include "findings/test_merge.hpp"
#include "formats/history/detect.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

Checked<OutputFile> file_of_shard(const std::string& directory, const std::string& name) {
  const std::string path = path_in(directory, name);
  FileResult<std::string> text = read_file(path);
  if (!text) return bad_file(path, {}, text.error());
  return OutputFile{name, std::move(*text)};
}

std::optional<TestReport> result_in(const std::string& directory) {
  const Checked<OutputFile> file = file_of_shard(directory, "test.json");
  return file ? reports::read_test_json(file->content) : std::nullopt;
}

std::vector<std::string> files_of_finding(const std::string& directory, const Finding& finding) {
  std::vector<std::string> names{reports::scenario_file_of(finding),
                                 reports::timeline_file_of(finding)};
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(directory, absent)) {
    const std::string name = entry.path().filename();
    if (name.starts_with(reports::log_prefix_of(finding)) && name.ends_with(".log"))
      names.push_back(name);
  }
  return names;
}

struct ShardResults {
  std::vector<TestReport> reports{};
  std::vector<NewFindings> findings{};
  std::vector<std::string> unchecked_races{};
};

Checked<ShardResults> read_shards(const std::vector<std::string>& directories) {
  ShardResults shards;
  for (const std::string& directory : directories) {
    std::optional<TestReport> result = result_in(directory);
    if (!result) {
      return complain({ExitCode::bad_file,
                       "this directory has no result of a shard",
                       directory,
                       {},
                       "write one with: lockstep test --shard I/N -o DIR"});
    }
    Checked<NewFindings> findings = read_shard_findings(directory);
    if (!findings) return complain(findings.error());
    std::ranges::copy(findings->unchecked_races, std::back_inserter(shards.unchecked_races));
    shards.reports.push_back(std::move(*result));
    shards.findings.push_back(std::move(*findings));
  }
  return shards;
}

}  // namespace

bool names_test_results(const MergeRequest& request) {
  return std::ranges::any_of(request.files, [](const std::string& directory) {
    std::error_code absent;
    return std::filesystem::is_directory(directory, absent);
  });
}

Checked<ExitCode> merge_test_results(const MergeRequest& request, VerbContext context) {
  if (const Checked<void> ok = check_output(request.out); !ok) return complain(ok.error());
  if (const auto earlier = result_in(request.out); earlier && earlier->shards > 1) {
    return wrong_usage("the output directory has the result of a shard", request.out,
                       "name the output directory first: lockstep merge OUT SHARD...");
  }
  const Checked<ShardResults> shards = read_shards(request.files);
  if (!shards) return complain(shards.error());
  Result<MergedTest> merged = merge_tests(shards->reports);
  if (!merged) return complain({ExitCode::bad_file, merged.error().text, {}, {}, {}});
  TestReport& report = merged->report;
  expect_saved_races(shards->unchecked_races, report);
  std::vector<OutputFile> files;
  const std::vector<Finding> in_shards = report.findings;
  name_findings(report.findings);
  for (std::size_t i = 0; i < report.findings.size(); ++i) {
    Finding& finding = report.findings[i];
    if (finding.kind == FindingKind::note) continue;
    const std::string& shard = request.files[merged->sources[i]];
    for (const std::string& name : files_of_finding(shard, in_shards[i])) {
      Checked<OutputFile> file = file_of_shard(shard, name);
      if (!file) return complain(file.error());
      file->name.replace(0, reports::log_prefix_of(in_shards[i]).size(),
                         reports::log_prefix_of(finding));
      files.push_back(std::move(*file));
    }
    save_finding(shards->findings[merged->sources[i]], name_of(in_shards[i]), finding, report);
    // A single run cannot show that it matches no serial order.
    const char* const verb = finding.id == not_serializable_risk ? "test" : "replay";
    finding.reproduce =
        finding.saved.empty()
            ? context.command(verb, path_in(request.out, reports::scenario_file_of(finding)))
            : context.command("test", finding.saved);
  }
  files.insert(files.end(), {{"test.json", reports::test_json(report)},
                             {"index.html", reports::test_page(report)}});
  const ExitCode code = exit_code_of(status_of(report));
  reports::TextOptions text = text_options(context, false);
  text.exit_code = static_cast<int>(code);
  text.report = path_in(request.out, "index.html");
  if (!report.findings.empty() && is_open(report.findings.front()))
    text.reproduce = report.findings.front().reproduce;
  context.terminal.out << (context.json ? reports::test_json(report)
                                        : reports::test_text(report, text))
                       << std::flush;
  const Checked<void> written = write_output(request.out, files, context.terminal);
  if (!written) return complain(written.error());
  return code;
}

}  // namespace lockstep
