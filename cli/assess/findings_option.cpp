#include "cli/assess/findings_option.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/input/scenario_file.hpp"
#include "engine/saved/project_files.hpp"
#include "engine/saved/saved_findings.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/text/split_command.hpp"
#include "harness/plug_in.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

Checked<FindingNotes> notes_of_target(const std::string& finding) {
  FileResult<FindingNotes> notes = read_finding_notes(finding);
  if (!notes) return bad_file(notes_file_of(finding), {}, notes.error());
  return std::move(*notes);
}

Result<Scenario> scenario_of_finding(const std::string& finding) {
  Checked<SavedRun> run = load_run(finding);
  if (!run) return fail(ErrorCode::invalid, run.error().what);
  return std::move(run->scenario);
}

std::string target_key_of(const TestJob& job, const ScenarioRequest& request) {
  std::string key = job.project.empty() ? request.lock : "";
  if (key.starts_with("./")) key.erase(0, 2);
  for (const std::string& service : request.services)
    key += (key.empty() ? "--service " : " --service ") + service;
  return deployment::without_secrets(key);
}

void choose_findings_directory(TestJob& job, const TestRequest& request, const ProjectFile& project,
                               bool is_scenario) {
  if (request.findings == "none" || job.has_only_saved_runs) return;
  job.saves_findings = true;
  if (request.findings) {
    job.findings_directory = *request.findings;
  } else if (!project.path.empty()) {
    job.findings_directory = project.resolve(default_findings_directory);
    job.saves_findings = !fs::proximate(project.path).string().starts_with("../");
  } else {
    const Scenario& base = job.options.base;
    const bool is_own = needs_plug_in(base) || uses_real_programs(base);
    const std::vector<std::string> words = split_command(job.target);
    const bool is_here = std::ranges::none_of(words, [](const std::string& word) {
      return (word.starts_with('/') && !word.starts_with("/usr/") && !word.starts_with("/bin/")) ||
             word.starts_with("../");
    });
    job.saves_findings = is_own && is_here && !is_scenario;
    if (is_own && !is_scenario) job.findings_directory = default_findings_directory;
  }
  // The user may edit the files while the test runs, so they are read first.
  if (job.saves_findings) job.files = files_of_project(directory_of_programs(job.options.base));
}

Checked<void> add_target_as_finding(TestJob& job) {
  Checked<FindingNotes> notes = notes_of_target(job.target);
  if (!notes) return complain(notes.error());
  const Checked<SavedRun> run = load_run(job.target);
  if (!run) return complain(run.error());
  const Result<void> added =
      add_saved_finding(job, job.target, std::move(*notes), run->scenario, false);
  if (added) return {};
  return bad_file(
      job.target, {},
      {whole_file, added.error().text, "delete it, and let `lockstep test` search again"});
}

}  // namespace

Checked<std::string> project_for_finding(const std::string& finding) {
  const Checked<FindingNotes> notes = notes_of_target(finding);
  if (!notes) return complain(notes.error());
  if (const std::string file = project_of_finding(finding); !file.empty())
    return notes->target.empty() ? file : "";
  const Checked<SavedRun> run = load_run(finding);
  if (!run) return complain(run.error());
  const deployment::DeploymentSource source = deployment::source_of(run->scenario);
  const std::string file = fs::proximate(fs::path(source.directory) / source.file_name);
  const bool has_file = source.file_name.ends_with(".toml") && source.services.empty();
  std::error_code absent;
  return has_file && fs::is_regular_file(file, absent) ? file : "";
}

Checked<void> add_saved_runs(TestJob& job, const TestRequest& request, const ProjectFile& project,
                             bool is_scenario) {
  job.target_key = target_key_of(job, request.scenario);
  choose_findings_directory(job, request, project, is_scenario);
  if (is_finding(job.target)) return add_target_as_finding(job);
  if (is_scenario && (job.selection.is_all || job.has_only_saved_runs)) {
    job.saved.push_back({job.target, {}, {job.options.base}});
  } else if (job.has_only_saved_runs) {
    return wrong_usage("only a scenario or a finding has saved faults", "--faults saved",
                       "remove this option");
  }
  add_known_scenarios(job);
  if (job.findings_directory.empty()) return {};
  add_saved_findings(job, scenario_of_finding);
  if (!request.findings) add_findings_beside_program(job, scenario_of_finding);
  return {};
}

}  // namespace lockstep
