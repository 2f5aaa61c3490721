#include "engine/test/test_job.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/input/aliases.hpp"
#include "cli/input/deployment_source.hpp"
#include "cli/input/fault_names.hpp"
#include "cli/input/project_file.hpp"
#include "cli/input/saved_scenarios.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/input/unknown_name.hpp"
#include "core/cancellation.hpp"
#include "core/order.hpp"
#include "core/scenario.hpp"
#include "engine/recorded/load_recording.hpp"
#include "engine/saved/saved_findings.hpp"
#include "engine/test/acceptance.hpp"
#include "findings/fault_table.hpp"
#include "formats/scenario/program_options.hpp"
#include "harness/assess/experiments/warm_up.hpp"
#include "harness/catalog/defects.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "programs/workers/command.hpp"

namespace lockstep {
namespace {

/// A program that spins must not take much of the time.
constexpr std::uint64_t max_program_events = 5'000'000;
constexpr std::uint64_t max_deployment_events = 25'000'000;

/// Stands for the faults of the scenario or the finding that is the target.
constexpr std::string_view saved_faults = "saved";

/// The test keeps a scenario's lock and data, and adds runs with other faults and timing.
void keep_setup_of_scenario(DrawOptions& options) {
  options.given.insert(options.given.end(), {"workload", "resource"});
  for (const Settings::Entry& entry : options.base.lock_settings.entries()) {
    options.given.push_back(entry.name);
  }
  std::ranges::move(program_options_of(options.base), std::back_inserter(options.given));
}

/// A file's invariants may count on its duration and its replicas. The servers of a cluster use CPU
/// time even while they are idle, so its runs are only as long as they need to be.
void keep_setup_of_application(DrawOptions& options) {
  if (options.base.programs.definition.empty()) return;
  options.given.emplace_back("clients");
  if (server_groups_of(options.base).empty()) options.given.emplace_back("duration");
}

Checked<void> select_faults(TestJob& job) {
  std::vector<std::string>& faults = job.request.scenario.faults;
  std::erase_if(faults, [](const std::string& one) {
    return resolve_fault_alias(one) == default_faults_name;
  });
  job.has_only_saved_runs |= std::ranges::count(faults, saved_faults) > 0;
  if (std::erase(faults, saved_faults) > 0 && !faults.empty())
    return wrong_usage("\"saved\" cannot be combined with other faults", "--faults saved");
  job.selection.is_all = faults.empty() && !job.has_only_saved_runs;
  for (const std::string& fault : faults) {
    if (faults_named(fault).empty() && find_fault_kind(fault) == nullptr) {
      return wrong_usage(fmt::format("unknown fault \"{}\"", fault), "--faults " + fault,
                         advice_for_fault(fault));
    }
    assess::FaultSelection one = selection_of(fault);
    job.selection.risks.merge(one.risks);
    job.selection.kinds.merge(one.kinds);
    job.selection.sides.merge(one.sides);
    job.selection.has_power_loss |= one.has_power_loss;
    job.selection.risks.emplace(FaultId::contention);
  }
  return {};
}

Checked<void> apply_project(TestJob& job, const ProjectFile& project) {
  TestRequest& request = job.request;
  job.project = project.path;
  if (Checked<void> ok = accept_risks_of_file(job, project); !ok) return ok;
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
Checked<bool> prepare_target(TestJob& job, const ProjectFile& project) {
  ScenarioRequest without_faults = job.request.scenario;
  without_faults.faults.clear();
  Checked<DrawOptions> options = drawing(without_faults);
  if (!options) return complain(options.error());
  job.options = std::move(*options);
  job.bounds = bounds_of(job.request.scenario);
  const ScenarioRequest named = with_project(without_faults, project);
  const bool is_scenario = find_backend(named.lock) == nullptr && !names_deployment(named.lock) &&
                           !workers::names_program(named.lock, named.directory);
  if (job.options.base.lock == worker_lock) {
    if (job.bounds.events == 0) job.bounds.events = max_program_events;
  } else if (job.options.base.lock == deployment_lock) {
    if (job.bounds.events == 0) job.bounds.events = max_deployment_events;
    keep_setup_of_application(job.options);
  } else if (is_scenario) {
    keep_setup_of_scenario(job.options);
  }
  return is_scenario;
}

/// The published failures of a buggy variant. One that only another workload prevents is not
/// about the lock's own defect.
void add_known_scenarios(TestJob& job) {
  const std::string& lock = job.options.base.lock;
  if (!job.selection.is_all || !job.options.given.empty() || defect_of(lock) == nullptr) return;
  for (const NamedScenario& known : named_scenarios()) {
    if (known.fixed || known.scenario.lock != lock) continue;
    const Scenario& fixed = find_named_scenario(known.name + "-fixed")->scenario;
    if (fixed.lock == lock && fixed.lock_settings == known.scenario.lock_settings) continue;
    assess::SavedTrial trial{.scenario = known.scenario, .reports_risks = false};
    // Faults that the corrected lock survives excuse nothing.
    if (fixed.lock == defect_of(lock)->corrected && fixed.faults == known.scenario.faults &&
        fixed.resource == known.scenario.resource &&
        fixed.workload_settings == known.scenario.workload_settings &&
        known.about.prevents == known.about.violates)
      trial.conditions = {assess::conditions::contention};
    job.saved.push_back({known.name, {}, std::move(trial)});
  }
}

void add_deployment_warnings(TestJob& job) {
  if (!runs_deployment(job.options.base)) return;
  const auto loaded = deployment::deployment_of(job.options.base);
  if (loaded) std::ranges::copy((*loaded)->warnings, std::back_inserter(job.warnings));
}

Checked<void> add_saved_runs(TestJob& job, bool is_scenario) {
  if (is_finding(job.target)) return add_saved_finding(job, job.target);
  if (is_scenario && (job.selection.is_all || job.has_only_saved_runs)) {
    job.saved.push_back({job.target, {}, {job.options.base}});
  } else if (job.has_only_saved_runs) {
    return wrong_usage("only a scenario or a finding has saved faults", "--faults saved",
                       "remove this option");
  }
  add_known_scenarios(job);
  if (!job.findings_directory.empty()) add_saved_findings(job);
  return {};
}

}  // namespace

assess::FaultSelection selection_of(const std::string& fault) {
  assess::FaultSelection selection{
      .is_all = false, .kinds = {fault}, .has_power_loss = fault == "power-loss"};
  for (const FaultType* row : faults_named(fault)) {
    // A late release is what a pause can lead to, and has no trial of its own.
    selection.risks.emplace(row->id == FaultId::late_release ? FaultId::pause : row->id);
  }
  if (find_fault_kind(fault) != nullptr) {
    // For a crash or a partition, that would select all faults of a cluster.
    if (fault != name_of(FaultId::failover)) selection.risks.erase(FaultId::failover);
  } else {
    for (std::string& kind : translate_fault(fault, &FaultAliases::kinds))
      selection.kinds.insert(std::move(kind));
  }
  for (const std::string& name : drawn_faults({fault})) {
    const NamedFault* const named = find_named_fault(name);
    for (const std::string& kind : kinds_behind(name)) {
      if (named == nullptr || named->hits_client) selection.sides.emplace(kind, true);
      if (named == nullptr || !named->hits_client) selection.sides.emplace(kind, false);
    }
  }
  return selection;
}

Checked<TestJob> test_job_of(const TestRequest& typed) {
  TestJob job{.request = typed, .options = {}, .target = typed.scenario.lock};
  if (const Checked<void> ok = accept_typed_risks(job); !ok) return complain(ok.error());
  TestRequest& request = job.request;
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
  Checked<void> ok = apply_project(job, *project);
  if (ok) ok = select_faults(job);
  if (!ok) return complain(ok.error());
  if (request.budget) {
    const Checked<Duration> budget = length_of_time("--budget", *request.budget);
    if (!budget) return complain(budget.error());
    job.budget = *budget;
  }
  job.command = test_command(for_command, job.budget.value_or(usual_model_budget));
  const Checked<bool> is_scenario = prepare_target(job, *project);
  if (!is_scenario) return complain(is_scenario.error());
  if (ok = check_recording_files(job); !ok) return complain(ok.error());
  add_deployment_warnings(job);
  choose_findings_directory(job, *project, *is_scenario);
  if (ok = add_saved_runs(job, *is_scenario); !ok) return complain(ok.error());
  return job;
}

TestJob test_job_of(Scenario base, std::string target) {
  TestJob job{.request = {}, .options = {}, .target = std::move(target)};
  job.bounds = bounds_of(job.request.scenario);
  job.bounds.events = base.lock == worker_lock ? max_program_events : max_deployment_events;
  job.options.base = std::move(base);
  job.options.given = {"clients", "lease"};
  job.measures_margins = false;
  return job;
}

TestJob with_warm_up(TestJob job, std::function<bool()> should_stop) {
  Scenario& base = job.options.base;
  if (!runs_deployment(base) || job.has_only_saved_runs || is_directed(base) ||
      std::ranges::count(job.options.given, "warm_up") > 0 || !server_groups_of(base).empty())
    return job;
  const auto loaded = deployment::deployment_of(base);
  const auto sends_http = [](const deployment::Load& load) {
    return !load.steps.empty() || load.source;
  };
  if (!loaded || std::ranges::none_of((*loaded)->loads, sends_http)) return job;
  const CancellationScope scope(std::move(should_stop));
  base.programs.warms_up = assess::gains_from_warm_up(base, job.bounds);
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
