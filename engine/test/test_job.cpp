#include "engine/test/test_job.hpp"

#include <algorithm>

#include "core/cancellation.hpp"
#include "core/fault_table.hpp"
#include "core/order.hpp"
#include "engine/named_scenarios.hpp"
#include "formats/scenario/program_options.hpp"
#include "harness/assess/experiments/warm_up.hpp"
#include "harness/catalog/defects.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"

namespace lockstep {
namespace {

/// A program that spins must not take much of the time.
constexpr std::uint64_t max_program_events = 5'000'000;
constexpr std::uint64_t max_deployment_events = 25'000'000;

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

void add_deployment_warnings(TestJob& job) {
  if (!runs_deployment(job.options.base)) return;
  const auto loaded = deployment::deployment_of(job.options.base);
  if (loaded) std::ranges::copy((*loaded)->warnings, std::back_inserter(job.warnings));
}

}  // namespace

void keep_setup_of_target(TestJob& job, bool is_scenario) {
  if (job.options.base.lock == worker_lock) {
    if (job.bounds.events == 0) job.bounds.events = max_program_events;
  } else if (job.options.base.lock == deployment_lock) {
    if (job.bounds.events == 0) job.bounds.events = max_deployment_events;
    keep_setup_of_application(job.options);
  } else if (is_scenario) {
    keep_setup_of_scenario(job.options);
  }
  add_deployment_warnings(job);
}

/// A failure that only another workload prevents is not about the lock's own defect.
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

TestJob test_job_of(Scenario base, std::string target) {
  TestJob job{.target = std::move(target)};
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

std::vector<std::string> omissions_of(const Scenario& scenario) {
  if (!runs_deployment(scenario)) return {};
  const auto loaded = deployment::deployment_of(scenario);
  return loaded ? (*loaded)->omissions : std::vector<std::string>();
}

}  // namespace lockstep
