#include "engine/saved/saved_findings.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include "cli/build.hpp"
#include "cli/input/scenario_source.hpp"
#include "core/scenario.hpp"
#include "engine/saved/program_command.hpp"
#include "engine/saved/project_files.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/scenario/program_options.hpp"
#include "formats/text/split_command.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// `programs` with what differs between two checkouts of one project.
ProgramRun in_checkout_of(const ProgramRun& other, ProgramRun programs) {
  for (const auto member : {&ProgramRun::file, &ProgramRun::definition, &ProgramRun::directory,
                            &ProgramRun::command, &ProgramRun::start_date})
    programs.*member = other.*member;
  programs.images = other.images;
  return programs;
}

/// The saved seed, faults and timing, with today's programs and the settings that the user gave.
Scenario with_current_target(Scenario saved, const DrawOptions& options) {
  const Scenario& base = options.base;
  const std::vector<std::string>& names = options.given;
  saved.programs = in_checkout_of(base.programs, saved.programs);
  saved.programs.services = base.programs.services;
  saved.programs.environment = base.programs.environment;
  for (const std::string& name : names) copy_program_option(name, base.programs, saved.programs);
  for (const Settings::Entry& entry : base.lock_settings.entries()) {
    if (std::ranges::count(names, entry.name) > 0) saved.lock_settings.put(entry.name, entry.value);
  }
  const auto is_given = [&](const char* name) { return std::ranges::count(names, name) > 0; };
  if (is_given("resource") || uses_real_programs(base)) saved.resource = base.resource;
  if (is_given("clients")) saved.clients = std::min(saved.clients, base.clients);
  return saved;
}

fs::path directory_of_programs(const Scenario& scenario) {
  return scenario.programs.directory.empty() ? "." : scenario.programs.directory;
}

ProgramCommand command_in(const Scenario& scenario) {
  return read_command(scenario.programs.command, directory_of_programs(scenario));
}

/// For a finding whose scenario cannot be loaded. It may be damaged, or need another plugin.
Kinship kinship_by_target(const TestJob& job, const std::string& target) {
  const Scenario& base = job.options.base;
  if (target.empty() || target == target_key(job)) return Kinship::same;
  std::error_code absent;
  const bool names_lock = target.find_first_of("./ ") == std::string::npos &&
                          !fs::exists(directory_of_programs(base) / target, absent);
  if (names_lock || !uses_real_programs(base)) return Kinship::other;
  return kinship_of(read_command(target, directory_of_programs(base)), command_in(base));
}

bool has_same_servers(const Scenario& saved, const Scenario& today) {
  if (runs_deployment(today)) return saved.programs.services == today.programs.services;
  return service_of_worker(saved.programs.services) == service_of_worker(today.programs.services);
}

Kinship kinship_of_scenarios(const Scenario& saved, const Scenario& today) {
  if (saved.lock != today.lock) return Kinship::other;
  if (!uses_real_programs(today)) return Kinship::same;
  if (saved.programs.command.empty() != today.programs.command.empty()) return Kinship::other;
  const Kinship kinship = kinship_of(command_in(saved), command_in(today));
  return kinship == Kinship::same && !has_same_servers(saved, today) ? Kinship::variant : kinship;
}

Kinship kinship_of_finding(const TestJob& job, const std::string& path, const FindingNotes& notes,
                           const Checked<SavedRun>& run) {
  const Scenario& base = job.options.base;
  // A project may fix its bug by choosing another lock, to which the saved run does not apply.
  if (run && run->scenario.lock != base.lock &&
      !(uses_real_programs(run->scenario) && uses_real_programs(base)))
    return Kinship::other;
  const std::string project = project_of_finding(path);
  std::error_code absent;
  if (!project.empty() && fs::equivalent(project, job.project, absent))
    return notes.target == target_key(job) ? Kinship::same : Kinship::variant;
  if (!project.empty() && (!run || !job.project.empty())) return Kinship::other;
  // If its lockstep.toml is gone, no other test would try it.
  if (project.empty() && !notes.project.empty()) return Kinship::same;
  return run ? kinship_of_scenarios(run->scenario, base) : kinship_by_target(job, notes.target);
}

/// Whether an option such as --lease or --env may have fixed the finding.
bool has_other_options(const Scenario& saved, const Scenario& today) {
  ProgramRun programs = in_checkout_of(saved.programs, today.programs);
  programs.warms_up = saved.programs.warms_up;
  programs.services = saved.programs.services;
  return programs != saved.programs || !has_same_servers(saved, today) ||
         saved.lock_settings != today.lock_settings || saved.resource != today.resource ||
         saved.seed != today.seed || (saved.clients != today.clients && !runs_deployment(today));
}

/// A model's run is the same on every machine, so only another version of Lockstep can hide its
/// bug. With the same version, its plugin has changed.
bool is_unchanged(const TestJob& job, const FindingNotes& notes, const Scenario& saved,
                  const Scenario& today) {
  if (notes.files.empty() || has_other_options(saved, today)) return false;
  const auto version = notes.versions.find("lockstep");
  if (!uses_real_programs(saved) && version != notes.versions.end() &&
      version->second == build_version())
    return false;
  const fs::path directory = directory_of_programs(saved);
  std::error_code absent;
  const bool is_known =
      !job.files.empty() && fs::equivalent(directory, directory_of_programs(today), absent);
  return !has_changed(notes.files, is_known ? job.files : files_of_project(directory));
}

Checked<void> add_loaded_finding(TestJob& job, const std::string& path, FindingNotes notes,
                                 const Scenario& saved, bool is_variant) {
  const auto outdated = [&](const std::string& why) {
    return complain({ExitCode::bad_file,
                     "this finding does not fit the target any more: " + why,
                     path,
                     {},
                     "delete it, and let `lockstep test` search again"});
  };
  if (saved.lock != job.options.base.lock) return outdated("it has another lock");
  assess::SavedTrial trial{.scenario = with_current_target(saved, job.options),
                           .conditions = notes.conditions,
                           .seeds = assess::seeds_per_saved_finding};
  if (job.request.scenario.seed && job.has_only_saved_runs)
    trial.scenario.seed = job.options.base.seed;
  if (const auto problems = problems_of(trial.scenario); !problems.empty())
    return outdated(problems.front().what);
  if (!uses_real_programs(trial.scenario)) {
    // A model's bug may have been found with another resource, whose risks are not the user's.
    trial.reports_risks = !notes.is_bug;
  } else if (notes.id != "program-error") {
    // Its clients may start at once, and a program may then give up waiting for the lock.
    trial.conditions = {assess::conditions::simultaneous_starts};
  }
  const bool must_fail = !is_variant && is_unchanged(job, notes, saved, trial.scenario);
  if (must_fail) {
    trial.seeds = assess::seeds_of_unchanged_finding;
    trial.nearby_runs = assess::nearby_runs_of_unchanged_finding;
  }
  const bool is_comparison = notes.id == not_serializable_risk;
  (is_comparison ? job.saved_comparisons : job.saved)
      .push_back({path, std::move(notes), std::move(trial), must_fail, is_variant});
  return {};
}

void add_unusable_finding(TestJob& job, const std::string& path, const std::string& why) {
  job.findings_without_run.obstruct(
      {LedgerKey::Kind::saved_finding, path},
      {GapKind::unchecked_saved_run, "of this problem: " + why,
       "Restore its files from version control. If it no longer applies, delete its directory."});
}

void add_finding_of_directory(TestJob& job, const std::string& path) {
  if (!is_finding(path))
    return add_unusable_finding(job, path, fmt::format("it has no {}", finding_file_name));
  const Checked<FindingNotes> notes = read_finding_notes(path);
  if (!notes) return add_unusable_finding(job, path, notes.error().what);
  const Checked<SavedRun> run = load_run(path);
  const Kinship kinship = kinship_of_finding(job, path, *notes, run);
  if (kinship == Kinship::other) return job.findings_of_other_targets.push_back(path);
  if (!run) return add_unusable_finding(job, path, run.error().what);
  const bool is_variant = kinship == Kinship::variant;
  const Checked<void> added = add_loaded_finding(job, path, *notes, run->scenario, is_variant);
  if (added) return;
  if (is_variant) return job.findings_of_other_targets.push_back(path);
  add_unusable_finding(job, path, added.error().what);
}

/// An earlier test of the same program may have started in another directory, and saved there.
void add_findings_beside_program(TestJob& job) {
  if (!uses_real_programs(job.options.base) || job.request.findings) return;
  const ProgramCommand today = command_in(job.options.base);
  std::set<fs::path> directories;
  for (const fs::path& file : today.files) {
    for (fs::path at = file.parent_path(); at.has_relative_path(); at = at.parent_path())
      directories.insert(at / default_findings_directory);
  }
  for (const fs::path& directory : directories) {
    std::error_code absent;
    if (fs::equivalent(directory, job.findings_directory, absent)) continue;
    for (const std::string& path : findings_in(fs::proximate(directory, absent))) {
      const Checked<SavedRun> run = load_run(path);
      if (run && uses_real_programs(run->scenario) &&
          share_a_file(command_in(run->scenario), today))
        add_finding_of_directory(job, path);
    }
  }
}

}  // namespace

std::string target_key(const TestJob& job) {
  std::string key = job.project.empty() ? job.request.scenario.lock : "";
  if (key.starts_with("./")) key.erase(0, 2);
  for (const std::string& service : job.request.scenario.services)
    key += (key.empty() ? "--service " : " --service ") + service;
  return deployment::without_secrets(key);
}

Checked<std::string> project_for_finding(const std::string& finding) {
  const Checked<FindingNotes> notes = read_finding_notes(finding);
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

void choose_findings_directory(TestJob& job, const ProjectFile& project, bool is_scenario) {
  if (job.request.findings == "none" || job.has_only_saved_runs) return;
  job.saves_findings = true;
  if (job.request.findings) {
    job.findings_directory = *job.request.findings;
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

Checked<void> add_saved_finding(TestJob& job, const std::string& path) {
  Checked<FindingNotes> notes = read_finding_notes(path);
  if (!notes) return complain(notes.error());
  const Checked<SavedRun> run = load_run(path);
  if (!run) return complain(run.error());
  return add_loaded_finding(job, path, std::move(*notes), run->scenario, false);
}

void add_saved_findings(TestJob& job) {
  std::error_code problem;
  const fs::directory_iterator listing(job.findings_directory, problem);
  if (problem == std::errc::permission_denied)
    add_unusable_finding(job, job.findings_directory, problem.message());
  for (const std::string& path : findings_and_remains_in(job.findings_directory)) {
    job.known_findings.push_back(fs::path(path).filename());
    add_finding_of_directory(job, path);
  }
  add_findings_beside_program(job);
}

}  // namespace lockstep
