#include "cli/assess/test_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "backends/backend.hpp"
#include "cli/assess/accept_option.hpp"
#include "cli/assess/findings_option.hpp"
#include "cli/assess/other_lock.hpp"
#include "cli/input/deployment_source.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/input/unknown_name.hpp"
#include "engine/recorded/load_recording.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/search/default_faults.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/workers/command.hpp"

namespace lockstep {
namespace {

/// Stands for the faults of the scenario or the finding that is the target.
constexpr std::string_view saved_faults = "saved";

Checked<void> select_faults(TestJob& job, ScenarioRequest& request) {
  std::vector<std::string>& faults = request.faults;
  std::erase(faults, default_faults_name);
  std::ranges::replace(faults, "none", name_of(FaultId::contention));
  job.has_only_saved_runs |= std::ranges::count(faults, saved_faults) > 0;
  if (std::erase(faults, saved_faults) > 0 && !faults.empty())
    return wrong_usage("\"saved\" cannot be combined with other faults", "--faults saved");
  job.selection.is_all = faults.empty() && !job.has_only_saved_runs;
  for (const std::string& fault : faults) {
    if (!is_fault_name(fault)) {
      return wrong_usage(fmt::format("unknown fault \"{}\"", fault), "--faults " + fault,
                         advice_for_fault(fault));
    }
    ScenarioRequest sweep = request;
    sweep.faults = {fault};
    job.requested_faults.push_back(
        {fault, assess::selection_of(fault), "lockstep sweep" + words_of(sweep, false)});
    job.selection.add(fault);
    job.selection.risks.emplace(FaultId::contention);
  }
  return {};
}

Checked<void> apply_project(TestJob& job, TestRequest& request, const ProjectFile& project) {
  job.project = project.path;
  if (Checked<void> ok = accept_risks_of_file(job.accepted, project); !ok) return ok;
  request.serializable |= project.test.serializable;
  if (!request.budget) request.budget = project.test.budget;
  if (!request.runs) request.runs = project.test.runs;
  if (request.scenario.faults.empty() && !job.has_only_saved_runs)
    request.scenario.faults = project.test.faults;
  if (const auto& directory = project.test.findings; directory && !request.findings)
    request.findings = *directory == "none" ? *directory : project.resolve(*directory);
  return {};
}

/// Returns whether the target is a scenario, and not a lock, a program or an application.
Checked<bool> prepare_target(TestJob& job, ScenarioRequest request, const ProjectFile& project) {
  request.faults.clear();
  Checked<DrawOptions> options = drawing(request);
  if (!options) return complain(options.error());
  job.options = std::move(*options);
  job.bounds = bounds_of(request);
  job.names_lock = request.lock == job.options.base.lock;
  job.has_given_seed = request.seed.has_value();
  job.has_given_duration = request.duration.has_value();
  std::error_code absent;
  if (std::filesystem::is_regular_file(request.lock, absent)) job.file = request.lock;
  if (!job.project.empty()) job.file = job.project;
  const ScenarioRequest named = with_project(request, project);
  const bool is_scenario = find_backend(named.lock) == nullptr && !names_deployment(named.lock) &&
                           !workers::names_program(named.lock, named.directory);
  keep_setup_of_target(job, is_scenario);
  return is_scenario;
}

}  // namespace

Checked<TestJob> test_job_of(const TestRequest& typed) {
  TestJob job{.target = typed.scenario.lock};
  Checked<void> ok = accept_typed_risks(job.accepted, typed.accepted);
  if (!ok) return complain(ok.error());
  TestRequest request = typed;
  if (request.quick && !request.runs) request.runs = 1;
  const TestRequest for_command = request;
  if (is_finding(job.target)) {
    const Checked<std::string> file = project_for_finding(job.target);
    if (!file) return complain(file.error());
    if (!file->empty()) request.scenario.lock = *file;
    job.has_only_saved_runs = request.scenario.faults.empty();
  }
  const bool is_lock = find_backend(request.scenario.lock) != nullptr;
  const Checked<ProjectFile> project =
      is_lock ? ProjectFile() : project_file_of(request.scenario.lock);
  if (!project) return complain(project.error());
  ok = apply_project(job, request, *project);
  if (ok) ok = select_faults(job, request.scenario);
  if (!ok) return complain(ok.error());
  if (request.budget) {
    const Checked<Duration> budget = length_of_time("--budget", *request.budget);
    if (!budget) return complain(budget.error());
    job.budget = *budget;
  }
  job.runs = request.runs;
  job.workers = static_cast<unsigned>(request.workers);
  job.always_compares_data = request.serializable;
  job.is_incremental = request.incremental;
  job.command = test_command(for_command, job.budget.value_or(usual_model_budget));
  job.command_for_risk = std::bind_front(command_for_risk, request.scenario);
  job.test_of_correction = std::bind_front(test_of_correction, request.scenario);
  const Checked<bool> is_scenario = prepare_target(job, request.scenario, *project);
  if (!is_scenario) return complain(is_scenario.error());
  if (const auto file = unreadable_recording_of(job)) return bad_file(file->path, {}, file->error);
  if (ok = add_saved_runs(job, request, *project, *is_scenario); !ok) return complain(ok.error());
  return job;
}

std::string test_command(const TestRequest& request, Duration budget) {
  std::string command = "lockstep test" + words_of(request.scenario, true);
  // A longer budget makes the same runs first, so the default covers every shorter one.
  if (budget > usual_model_budget) {
    command +=
        fmt::format(" --budget {}s", std::chrono::ceil<std::chrono::seconds>(budget).count());
  }
  if (request.serializable) command += " --serializable";
  if (request.runs)
    command += request.runs == 1 ? " --quick" : fmt::format(" --runs {}", *request.runs);
  return command;
}

}  // namespace lockstep
