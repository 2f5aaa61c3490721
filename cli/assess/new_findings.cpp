#include "cli/assess/new_findings.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cli/input/checkout.hpp"
#include "cli/output/staging.hpp"
#include "cli/support/descriptor.hpp"
#include "engine/recorded/load_recording.hpp"
#include "engine/saved/dependency_versions.hpp"
#include "engine/saved/saved_results.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/history/detect.hpp"
#include "formats/syntax/json_writer.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// The same finding, if another test or merge has saved it since this test began; else empty.
std::string saved_meanwhile(const NewFindings& findings, const FindingNotes& notes) {
  for (const std::string& path : findings_in(findings.directory)) {
    if (std::ranges::count(findings.known, fs::path(path).filename().string()) > 0) continue;
    const FileResult<FindingNotes> other = read_finding_notes(path);
    if (other && other->id == notes.id && other->is_bug == notes.is_bug &&
        other->race == notes.race && other->target == notes.target &&
        other->project == notes.project)
      return path;
  }
  return {};
}

/// Returns the finding's directory. Throws std::system_error if it cannot be written.
fs::path write_finding(const NewFindings& findings, const NewFinding& finding) {
  fs::create_directories(findings.directory);
  const Descriptor lock(::open(findings.directory.c_str(), O_RDONLY | O_CLOEXEC));
  ::flock(lock.number(), LOCK_EX);
  if (fs::path other = saved_meanwhile(findings, finding.notes); !other.empty()) return other;
  fs::path directory = fs::path(findings.directory) / finding.notes.id;
  for (int number = 2; fs::exists(fs::symlink_status(directory)); ++number)
    directory.replace_filename(fmt::format("{}-{}", finding.notes.id, number));
  StagingDirectory staging(fs::weakly_canonical(fs::absolute(directory)));
  staging.add({"scenario.toml", finding.scenario});
  staging.add({finding_file_name, finding_json(finding.notes)});
  staging.publish();
  return directory;
}

NewFinding new_finding_of(const TestJob& job, const Finding& finding) {
  const Scenario& scenario = finding.run.scenario;
  FindingNotes notes{.id = finding.id,
                     .is_bug = finding.kind == FindingKind::bug,
                     .summary = reports::summary_of(finding),
                     .target = job.target_key,
                     .versions = dependency_versions(scenario),
                     .files = job.files};
  if (finding.race)
    notes.race = finding.race->accept.empty() ? finding.race->requests : finding.race->accept;
  if (!uses_real_programs(scenario)) notes.conditions = finding.conditions;
  // The relative paths are the same for every name that its directory may get.
  std::error_code absent;
  const fs::path directory =
      fs::weakly_canonical(fs::absolute(job.findings_directory), absent) / notes.id;
  if (!job.project.empty())
    notes.project = fs::relative(fs::absolute(job.project), directory, absent);
  return {std::move(notes),
          portable_scenario(with_reference_to_file(with_needed_requests(scenario)), directory)};
}

/// A shard's result comes from another machine, so it may name only a directory below this one.
std::string directory_in_checkout(const fs::path& named) {
  const fs::path path = named.lexically_normal();
  return path.empty() || path.is_absolute() || *path.begin() == ".." ? default_findings_directory
                                                                     : path.string();
}

}  // namespace

NewFindings new_findings_of(const TestJob& job, const FinishedTest& finished) {
  const TestReport& report = finished.report;
  NewFindings findings{
      job.findings_directory, job.known_findings, {}, races_of_other_shards(job, report)};
  for (std::size_t i = 0; job.saves_findings && i < report.findings.size(); ++i) {
    const Finding& finding = report.findings[i];
    // After an interruption, only a race is known to be confirmed and small.
    if (is_open(finding) && finding.saved.empty() && (!report.was_interrupted || finding.race))
      findings.by_name.emplace(name_of(finding), new_finding_of(job, finding));
  }
  return findings;
}

void save_finding(const NewFindings& findings, const std::string& name, Finding& finding,
                  TestReport& report) {
  const auto found = findings.by_name.find(name);
  if (found == findings.by_name.end()) return;
  try {
    finding.saved = write_finding(findings, found->second);
    report.new_findings_in = findings.directory;
  } catch (const std::system_error& failure) {
    const std::string warning = fmt::format("the findings were not saved in {}: {}",
                                            findings.directory, failure.code().message());
    if (std::ranges::count(report.warnings, warning) == 0) report.warnings.push_back(warning);
  }
}

OutputFile shard_findings_file(const NewFindings& findings) {
  std::error_code absent;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "test");
  json.field("directory", fs::proximate(findings.directory, absent).string());
  json.field("known", findings.known).field("unchecked_races", findings.unchecked_races);
  json.key("findings").object();
  for (const auto& [name, finding] : findings.by_name) {
    json.key(name).object();
    json.field("notes", finding_json(finding.notes)).field("scenario", finding.scenario).end();
  }
  json.end().end();
  return {shard_findings_name, json.text() + "\n"};
}

Checked<NewFindings> read_shard_findings(const std::string& result_directory) {
  const fs::path file = fs::path(result_directory) / shard_findings_name;
  std::error_code absent;
  if (!fs::exists(file, absent)) return NewFindings();
  const FileResult<std::string> text = read_file(file);
  if (!text) return bad_file(file, {}, text.error());
  try {
    const nlohmann::json json = nlohmann::json::parse(*text);
    NewFindings findings{
        .directory = directory_in_checkout(json.at("directory").get<std::string>()),
        .known = json.at("known"),
        .unchecked_races = json.at("unchecked_races")};
    for (const auto& [name, one] : json.at("findings").items()) {
      FindingNotes notes = finding_notes_in(one.at("notes"));
      if (notes.id.empty() || notes.id.find_first_of("./") != std::string::npos)
        throw std::invalid_argument("a finding has an invalid identifier");
      findings.by_name.emplace(name, NewFinding{std::move(notes), one.at("scenario")});
    }
    return findings;
  } catch (const std::exception& error) {
    return complain({ExitCode::bad_file,
                     fmt::format("this file is unreadable: {}", error.what()),
                     file,
                     {},
                     "run its shard again"});
  }
}

}  // namespace lockstep
