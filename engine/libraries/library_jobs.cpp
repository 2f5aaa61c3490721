#include "engine/libraries/library_jobs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/run.hpp"
#include "programs/deployment/config/read_cluster.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"

namespace lockstep {
namespace {

using deployment::Library;
using deployment::Lifetime;

constexpr Duration library_lease = 10s;  // used by all programs in data/libraries/
// The seconds of work in each hold.
constexpr int short_work = 2;
constexpr int work_beyond_lease = 12;
constexpr int failover_work = 8;  // longer than a failover, and shorter than the lease

constexpr int observed_holds = 4;

/// A library that claims to keep its lock for as long as the work takes must show that.
int work_of(const Library& library) {
  const bool keeps_lock = library.lifetime == Lifetime::renewed ||
                          library.lifetime == Lifetime::session ||
                          library.lifetime == Lifetime::connection;
  return keeps_lock ? work_beyond_lease : short_work;
}

Scenario worker_scenario(const Library& library) {
  const std::string command = library.command(work_of(library));
  if (deployment::parse_cluster_choice(library.service)) {
    return deployment::scenario_of({.text = {},
                                    .directory = std::filesystem::current_path(),
                                    .services = {library.service},
                                    .command = command},
                                   command);
  }
  Scenario scenario;
  scenario.lock = scenario.workload = worker_lock;
  scenario.programs.command = command;
  scenario.programs.services = {library.service};
  return scenario;
}

/// Redlock's servers are independent, and replicas of one service would count as a cluster.
Scenario scenario_with_independent_servers(const Library& library) {
  deployment::DeploymentSource source{.text = {},
                                      .directory = std::filesystem::current_path(),
                                      .command = library.command(work_of(library))};
  std::vector<std::string> hosts;
  for (std::int64_t number = 1; number <= library.servers; ++number) {
    hosts.push_back(fmt::format("{}-{}", library.service_name, number));
    // A string in JSON is also one in TOML.
    source.text += fmt::format("[services.{}]\ncommand = {}\n", hosts.back(),
                               nlohmann::json(library.service).dump());
  }
  Scenario scenario = deployment::scenario_of(source, source.command);
  scenario.programs.environment["LOCKSTEP_SERVERS"] = fmt::to_string(fmt::join(hosts, ","));
  return scenario;
}

Scenario cluster_scenario(Library library) {
  const std::string name = library.command(failover_work);
  deployment::DeploymentSource source{
      .text = {}, .directory = std::filesystem::current_path(), .command = name};
  if (!library.failover.empty()) source.services = {library.failover};
  if (library.servers > 1) {
    source.services = {fmt::format("{}x {}", library.servers, library.service)};
  } else if (!library.own_cluster.empty()) {
    // The paths in that text are relative to the library's directory.
    library.file = std::filesystem::absolute(library.file);
    source.text = library.own_cluster;
    source.directory = std::filesystem::path(library.file).parent_path();
    source.command = library.command(failover_work);
  }
  return deployment::scenario_of(source, name);
}

TestJob job_for(const Library& library, Scenario scenario, std::uint64_t seed) {
  scenario.lock_settings.put("lease", library_lease);
  scenario.clients = 2;
  scenario.seed = seed;
  fill_defaults(scenario);
  TestJob job = test_job_of(std::move(scenario), library.name);
  if (library.has_measured_lease) std::erase(job.options.given, "lease");
  job.measures_margins = true;
  job.selection.is_all = false;
  job.selection.accepts_dead_holders = library.lifetime == Lifetime::nothing;
  job.selection.risks.emplace(FaultId::contention);
  return job;
}

void explain_accepted_deaths(TestReport& report) {
  for (Finding& finding : report.findings) {
    if (finding.id == name_of(FaultId::client_crash) &&
        finding.diagnosis.property == "deadlock-freedom")
      finding.diagnosis.fix = {.text = "The library does not claim to free it, so you must."};
  }
}

}  // namespace

TestJob server_job(const Library& library, const LibraryJob& wanted, std::uint64_t seed) {
  TestJob job = job_for(
      library,
      library.servers > 1 ? scenario_with_independent_servers(library) : worker_scenario(library),
      seed);
  // The planner's own observation would end during the first hold, before any point has recurred.
  if (work_of(library) == work_beyond_lease) {
    job.options.base.duration = observed_holds * work_beyond_lease * 1s + 2s;
    job.options.given.emplace_back("duration");
  }
  job.selection.risks.insert(wanted.faults.begin(), wanted.faults.end());
  job.selection.is_all = wanted.has_all_faults;
  return job;
}

TestJob failover_job(const Library& library, std::uint64_t seed) {
  TestJob job = job_for(library, cluster_scenario(library), seed);
  // The other faults of a cluster test the service, and not the library.
  job.selection.recipes = {std::string(leader_crash_recipe), std::string(lagging_failover_recipe)};
  return job;
}

bool test_library(const Library& library, const LibraryJob& job, JobObserver& observer,
                  const std::function<void(FinishedTest)>& on_test) {
  using Clock = std::chrono::steady_clock;
  const bool has_cluster =
      library.servers > 1 || !library.failover.empty() || !library.own_cluster.empty();
  if (job.is_failover && !has_cluster) return true;
  for (std::uint64_t i = 0; i < job.seeds && Clock::now() < job.end; ++i) {
    const std::uint64_t seed = job.first_seed + i;
    TestJob test = job.is_failover ? failover_job(library, seed) : server_job(library, job, seed);
    test.workers = job.workers;
    test.shows_report = job.shows_reports;
    test.command = job.command(seed);
    if (job.end != Clock::time_point::max()) test.budget = job.end - Clock::now();
    FinishedTest finished = run_test(test, observer);
    finished.report.can_accept_risks = false;
    explain_accepted_deaths(finished.report);
    // A test with findings stops its search before the end of its budget.
    const bool was_cut_short = finished.was_interrupted || finished.search.was_stopped;
    on_test(std::move(finished));
    if (was_cut_short) return false;
  }
  return true;
}

}  // namespace lockstep
