#include "engine/saved/saved_findings.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include "engine/build.hpp"
#include "engine/saved/program_command.hpp"
#include "engine/saved/project_files.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/scenario/program_options.hpp"
#include "harness/run.hpp"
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

ProgramCommand command_in(const Scenario& scenario) {
  return read_command(scenario.programs.command, directory_of_programs(scenario));
}

/// For a finding whose scenario cannot be loaded. It may be damaged, or need another plugin.
Kinship kinship_by_target(const TestJob& job, const std::string& target) {
  const Scenario& base = job.options.base;
  if (target.empty() || target == job.target_key) return Kinship::same;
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
                           const Result<Scenario>& run) {
  const Scenario& base = job.options.base;
  // A project may fix its bug by choosing another lock, to which the saved run does not apply.
  if (run && run->lock != base.lock && !(uses_real_programs(*run) && uses_real_programs(base)))
    return Kinship::other;
  const std::string project = project_of_finding(path);
  std::error_code absent;
  if (!project.empty() && fs::equivalent(project, job.project, absent))
    return notes.target == job.target_key ? Kinship::same : Kinship::variant;
  if (!project.empty() && (!run || !job.project.empty())) return Kinship::other;
  // If its lockstep.toml is gone, no other test would try it.
  if (project.empty() && !notes.project.empty()) return Kinship::same;
  return run ? kinship_of_scenarios(*run, base) : kinship_by_target(job, notes.target);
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

void add_unusable_finding(TestJob& job, const std::string& path, const std::string& why) {
  job.findings_without_run.obstruct(
      {LedgerKey::Kind::saved_finding, path},
      {GapKind::unchecked_saved_run, "of this problem: " + why,
       "Restore its files from version control. If it no longer applies, delete its directory."});
}

void add_finding_of_directory(TestJob& job, const std::string& path, const ScenarioLoader& load) {
  if (!is_finding(path))
    return add_unusable_finding(job, path, fmt::format("it has no {}", finding_file_name));
  const FileResult<FindingNotes> notes = read_finding_notes(path);
  if (!notes) return add_unusable_finding(job, path, notes.error().text);
  const Result<Scenario> run = load(path);
  const Kinship kinship = kinship_of_finding(job, path, *notes, run);
  if (kinship == Kinship::other) return job.findings_of_other_targets.push_back(path);
  if (!run) return add_unusable_finding(job, path, run.error().text);
  const bool is_variant = kinship == Kinship::variant;
  const Result<void> added = add_saved_finding(job, path, *notes, *run, is_variant);
  if (added) return;
  if (is_variant) return job.findings_of_other_targets.push_back(path);
  add_unusable_finding(job, path, added.error().text);
}

}  // namespace

fs::path directory_of_programs(const Scenario& scenario) {
  return scenario.programs.directory.empty() ? "." : scenario.programs.directory;
}

Result<void> add_saved_finding(TestJob& job, const std::string& path, FindingNotes notes,
                               const Scenario& saved, bool is_variant) {
  const auto outdated = [&](const std::string& why) {
    return fail(ErrorCode::invalid, "this finding does not fit the target any more: " + why);
  };
  if (saved.lock != job.options.base.lock) return outdated("it has another lock");
  assess::SavedTrial trial{.scenario = with_current_target(saved, job.options),
                           .conditions = notes.conditions,
                           .seeds = assess::seeds_per_saved_finding};
  if (job.has_given_seed && job.has_only_saved_runs) trial.scenario.seed = job.options.base.seed;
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

void add_saved_findings(TestJob& job, const ScenarioLoader& load) {
  std::error_code problem;
  const fs::directory_iterator listing(job.findings_directory, problem);
  if (problem == std::errc::permission_denied)
    add_unusable_finding(job, job.findings_directory, problem.message());
  for (const std::string& path : findings_and_remains_in(job.findings_directory)) {
    job.known_findings.push_back(fs::path(path).filename());
    add_finding_of_directory(job, path, load);
  }
}

void add_findings_beside_program(TestJob& job, const ScenarioLoader& load) {
  if (!uses_real_programs(job.options.base)) return;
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
      const Result<Scenario> run = load(path);
      if (run && uses_real_programs(*run) && share_a_file(command_in(*run), today))
        add_finding_of_directory(job, path, load);
    }
  }
}

}  // namespace lockstep
