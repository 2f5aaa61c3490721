#include "cli/assess/saved_findings.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
#include "cli/assess/dependency_versions.hpp"
#include "cli/assess/recorded/load_recording.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/staging.hpp"
#include "cli/support/descriptor.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/workers/command.hpp"
#include "reports/diagnosis/requested_lease.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using SavedStatus = reports::SavedFindingResult::Result;

/// What tells the job's target from others that share its directory of findings.
std::string target_key(const TestJob& job) {
  std::string key = job.project.empty() ? job.request.scenario.lock : "";
  if (key.starts_with("./")) key.erase(0, 2);
  for (const std::string& service : job.request.scenario.services)
    key += (key.empty() ? "--service " : " --service ") + service;
  return deployment::without_secrets(key);
}

/// The saved seed, faults and timing, with today's programs and the settings that the user gave.
Scenario with_current_target(Scenario saved, const DrawOptions& options) {
  const Scenario& base = options.base;
  std::vector<std::string> names{"name",     "definition", "directory", "command",   "service",
                                 "services", "env",        "images",    "start_date"};
  names.insert(names.end(), options.given.begin(), options.given.end());
  for (const Settings::Entry& entry : base.lock_settings.entries()) {
    if (std::ranges::count(names, entry.name) > 0) saved.lock_settings.put(entry.name, entry.value);
  }
  const auto is_given = [&](const char* name) { return std::ranges::count(names, name) > 0; };
  if (is_given("resource") || reports::uses_real_programs(base)) saved.resource = base.resource;
  if (is_given("clients")) saved.clients = std::min(saved.clients, base.clients);
  return saved;
}

bool belongs_to(const TestJob& job, const std::string& path, const FindingNotes& notes) {
  const std::string project = project_of_finding(path);
  std::error_code absent;
  return notes.target == target_key(job) &&
         (job.project.empty() ? notes.project.empty()
                              : fs::equivalent(project, job.project, absent));
}

reports::SavedFindingResult result_of_saved(const SavedRunOfTest& saved,
                                            const assess::SavedResult& result, const TestJob& job) {
  if (result.symptom) return {saved.path, SavedStatus::fails, "still fails"};
  if (!result.was_checked) return {saved.path, SavedStatus::not_tried, "was not checked"};
  const std::string changes =
      saved.notes.versions.empty()
          ? ""
          : changed_versions(saved.notes.versions, dependency_versions(job.options.base));
  const std::string since = changes.empty() ? "" : fmt::format(" ({})", changes);
  if (!result.was_hit) {
    return {saved.path, SavedStatus::missed,
            "is retired, because the programs no longer reach its fault" + since};
  }
  return {saved.path, SavedStatus::passes,
          result.was_moved
              ? "passes when it is tried at each of today's statements" + since
              : fmt::format("passes with {}{}", reports::counted(result.runs, "seed"), since)};
}

/// The same finding, if another test has saved it since this one began; else an empty string.
std::string saved_meanwhile(const TestJob& job, const FindingNotes& notes) {
  TestJob now = job;
  add_saved_findings(now);
  for (const auto list : {&TestJob::saved, &TestJob::saved_comparisons}) {
    for (const SavedRunOfTest& saved : now.*list) {
      const bool is_new = std::ranges::count(job.*list, saved.path, &SavedRunOfTest::path) == 0;
      if (is_new && saved.notes.id == notes.id && saved.notes.is_bug == notes.is_bug &&
          saved.notes.race == notes.race)
        return saved.path;
    }
  }
  return {};
}

/// Returns the finding's directory. Throws std::system_error if it cannot be written.
fs::path save_finding(const TestJob& job, FindingNotes notes, const Scenario& scenario) {
  fs::create_directories(job.findings_directory);
  const Descriptor lock(::open(job.findings_directory.c_str(), O_RDONLY | O_CLOEXEC));
  ::flock(lock.number(), LOCK_EX);
  if (fs::path other = saved_meanwhile(job, notes); !other.empty()) return other;
  fs::path directory = fs::path(job.findings_directory) / notes.id;
  for (int number = 2; fs::exists(fs::symlink_status(directory)); ++number)
    directory.replace_filename(fmt::format("{}-{}", notes.id, number));
  if (!job.project.empty())
    notes.project = fs::relative(fs::absolute(job.project), fs::absolute(directory));
  StagingDirectory staging(fs::weakly_canonical(fs::absolute(directory)));
  staging.add(
      {"scenario.toml",
       portable_scenario(with_reference_to_file(with_needed_requests(scenario)), directory)});
  staging.add({finding_file_name, finding_json(notes)});
  staging.publish();
  return directory;
}

}  // namespace

Checked<std::string> project_for_finding(const std::string& finding) {
  const Checked<FindingNotes> notes = read_finding_notes(finding);
  if (!notes) return complain(notes.error());
  if (const std::string file = project_of_finding(finding); !file.empty())
    return notes->target.empty() ? file : "";
  const Checked<SavedRun> run = load_run(finding);
  if (!run) return complain(run.error());
  const deployment::DeploymentSource source = deployment::source_of(run->scenario.lock_settings);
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
    const bool is_own = needs_plug_in(base) || reports::uses_real_programs(base);
    const std::vector<std::string> words = workers::split_command(job.target);
    const bool is_here = std::ranges::none_of(words, [](const std::string& word) {
      return (word.starts_with('/') && !word.starts_with("/usr/") && !word.starts_with("/bin/")) ||
             word.starts_with("../");
    });
    job.saves_findings = is_own && is_here && !is_scenario;
    if (job.saves_findings) job.findings_directory = default_findings_directory;
  }
  job.saves_findings &= job.request.shard.empty();  // Only the merged result has the findings.
}

Checked<void> add_saved_finding(TestJob& job, const std::string& path) {
  Checked<FindingNotes> notes = read_finding_notes(path);
  if (!notes) return complain(notes.error());
  const Checked<SavedRun> run = load_run(path);
  if (!run) return complain(run.error());
  const auto outdated = [&](const std::string& why) {
    return complain({ExitCode::bad_file,
                     "this finding does not fit the target any more: " + why,
                     path,
                     {},
                     "delete it, and let `lockstep test` search again"});
  };
  if (run->scenario.lock != job.options.base.lock) return outdated("it has another lock");
  assess::SavedTrial trial{.scenario = with_current_target(run->scenario, job.options),
                           .conditions = notes->conditions,
                           .seeds = assess::seeds_per_saved_finding};
  if (job.request.scenario.seed && job.has_only_saved_runs)
    trial.scenario.seed = job.options.base.seed;
  if (const auto problems = problems_of(trial.scenario); !problems.empty())
    return outdated(problems.front().what);
  if (!reports::uses_real_programs(trial.scenario)) {
    // A model's bug may have been found with another resource, whose risks are not the user's.
    trial.reports_risks = !notes->is_bug;
  } else if (notes->id != "program-error") {
    // Its clients may start at once, and a program may then give up waiting for the lock.
    trial.conditions = {assess::conditions::simultaneous_starts};
  }
  const bool is_comparison = notes->id == not_serializable_risk;
  (is_comparison ? job.saved_comparisons : job.saved)
      .push_back({path, std::move(*notes), std::move(trial)});
  return {};
}

void add_saved_findings(TestJob& job) {
  for (const std::string& path : findings_in(job.findings_directory)) {
    const Checked<FindingNotes> notes = read_finding_notes(path);
    if (notes && !belongs_to(job, path, *notes)) continue;
    const Checked<void> added = add_saved_finding(job, path);
    if (!added) {
      job.warnings.push_back(fmt::format("{} was not tried: {}", path, added.error().what));
      continue;
    }
    if (notes->id == not_serializable_risk) continue;
    SavedRunOfTest& saved = job.saved.back();
    const auto is_selected = [&](const Fault& fault) {
      return job.selection.kinds.contains(fault.kind);
    };
    const FaultType* const risk = find_fault_type(saved.notes.id);
    saved.is_selected =
        job.selection.is_all ||
        (saved.notes.is_bug ? std::ranges::all_of(saved.trial.scenario.faults, is_selected)
                            : risk != nullptr && job.selection.risks.contains(risk->id));
  }
}

void report_saved_runs(const TestJob& job, const std::vector<assess::SavedResult>& results,
                       bool could_show_fix, reports::TestReport& report) {
  auto result = results.begin();
  for (const SavedRunOfTest& saved : job.saved) {
    assess::SavedResult made = saved.is_selected ? *result++ : assess::SavedResult();
    if (job.shard.count > 1 && made.runs == 0) continue;  // Another shard has it.
    made.was_checked &= could_show_fix;
    const reports::SavedFindingResult one = result_of_saved(saved, made, job);
    const bool is_open = one.result == SavedStatus::missed || one.result == SavedStatus::not_tried;
    if (job.has_only_saved_runs && is_open) {
      report.gaps.push_back({GapKind::unchecked_saved_run, "the saved run " + one.text,
                             "Run the whole test, which tries that fault at today's points."});
    }
    if (saved.notes.id.empty()) continue;  // A scenario's own run is no finding.
    report.saved.push_back(one);
    for (reports::TestFinding& finding : report.findings) {
      const bool shows_it =
          made.symptom ? made.symptom->id == finding.id
                       : one.result == SavedStatus::not_tried && saved.notes.id == finding.id;
      if (shows_it && finding.saved.empty() && finding.kind != FindingKind::note && !finding.race)
        finding.saved = saved.path;
    }
  }
}

std::optional<TestJob> job_for_retired_finding(TestJob job, const reports::TestReport& report) {
  if (!job.has_only_saved_runs || job.saved.empty() || report.saved.empty() ||
      report.was_cut_short || report.saved.front().result != SavedStatus::missed)
    return std::nullopt;
  const SavedRunOfTest saved = std::exchange(job.saved, {}).front();
  job.has_only_saved_runs = false;
  job.selection = selection_of(saved.notes.id);
  for (const Fault& fault : saved.trial.scenario.faults) {
    if (saved.notes.is_bug) job.selection.risks.merge(selection_of(fault.kind).risks);
  }
  job.selection.risks.insert(FaultId::contention);
  job.warnings.push_back(
      "the saved run no longer fails, because its statement is gone. Its fault was tried "
      "wherever it applies today");
  return job;
}

void save_findings(const TestJob& job, FinishedTest& finished) {
  reports::TestReport& report = finished.report;
  if (!job.saves_findings) return;
  for (std::size_t i = 0; i < report.findings.size(); ++i) {
    reports::TestFinding& finding = report.findings[i];
    // After an interruption, only a race is known to be confirmed and small.
    if (!is_open(finding) || !finding.saved.empty() || (report.was_interrupted && !finding.race))
      continue;
    const Scenario& scenario = finished.runs[i].scenario;
    FindingNotes notes{.id = finding.id,
                       .is_bug = finding.kind == FindingKind::bug,
                       .summary = summary_of(finding),
                       .target = target_key(job),
                       .versions = dependency_versions(scenario)};
    if (finding.race)
      notes.race = finding.race->accept.empty() ? finding.race->requests : finding.race->accept;
    if (!reports::uses_real_programs(scenario)) notes.conditions = finished.conditions[i];
    try {
      finding.saved = save_finding(job, std::move(notes), scenario);
      report.new_findings_in = job.findings_directory;
    } catch (const std::system_error& failure) {
      report.warnings.push_back(fmt::format("the findings were not saved in {}: {}",
                                            job.findings_directory, failure.code().message()));
      return;
    }
  }
}

}  // namespace lockstep
