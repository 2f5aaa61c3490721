#include "programs/deployment/deployment_lock.hpp"

#include <fmt/chrono.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "backends/additions.hpp"
#include "core/scenario.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_cluster.hpp"
#include "programs/deployment/services/group_images.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "workloads/additions.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration default_duration = 10s;

std::vector<std::string> program_nodes(const Scenario& scenario) {
  const auto loaded = deployment_of(scenario);
  return loaded ? node_names_of((*loaded)->programs, scenario.clients)
                : std::vector<std::string>{"app-1"};
}

std::vector<ServerGroup> clusters_in(const Scenario& scenario) {
  const auto loaded = deployment_of(scenario);
  return loaded ? (*loaded)->server_groups() : std::vector<ServerGroup>();
}

/// A certificate is not valid before it was made, so runs start just after its file was written.
std::string start_date_of(const Deployment& deployment) {
  if (!deployment.start_date.empty()) return deployment.start_date;
  std::time_t newest = 0;
  for (const NodeGroup& service : deployment.services) {
    struct stat status{};
    if (::stat(service.access.certificate.c_str(), &status) == 0)
      newest = std::max(newest, status.st_mtime);
  }
  if (newest == 0) return default_start_date;
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(newest + 60));
}

void put_source(const DeploymentSource& source, ProgramRun& programs) {
  programs.definition = source.text;
  programs.directory = source.directory;
  programs.services = source.services;
  programs.environment = source.environment;
  programs.command = source.command;
}

}  // namespace

DeploymentSource source_of(const Scenario& scenario) {
  const ProgramRun& programs = scenario.programs;
  return {.text = programs.definition,
          .directory = programs.directory,
          .services = programs.services,
          .environment = programs.environment,
          .command = programs.command,
          .is_worker = scenario.lock == worker_lock,
          .file_name = std::filesystem::path(programs.file).filename(),
          .recorded = programs.recorded};
}

void hide_secrets(Scenario& scenario) {
  put_source(without_secrets(source_of(scenario)), scenario.programs);
  scenario.programs.file = without_secrets(scenario.programs.file);
}

FileResult<std::shared_ptr<const Deployment>> deployment_of(const Scenario& scenario) {
  return load_deployment(source_of(scenario));
}

Scenario scenario_of(const DeploymentSource& source, const std::string& name) {
  Scenario scenario;
  scenario.lock = scenario.workload = deployment_lock;
  put_source(source, scenario.programs);
  if (name != source.command) scenario.programs.file = name;
  return scenario;
}

Scenario scenario_of(const Deployment& deployment, const DeploymentSource& source,
                     const std::string& name) {
  Scenario scenario = scenario_of(source, name);
  const NodeGroup* const clients = deployment.clients();
  scenario.clients = (clients != nullptr ? *clients : deployment.programs.front()).replicas;
  scenario.duration = deployment.duration.value_or(default_duration);
  scenario.programs.start_date = start_date_of(deployment);
  scenario.programs.images = image_digests_of(deployment);
  scenario.programs.reads_tls = deployment.reads_tls;
  return scenario;
}

void add_deployment_lock() {
  add_worker_lock();
  if (std::ranges::count(unlisted_backends(), deployment_lock, &Backend::name) > 0) return;
  Backend lock = *std::ranges::find(unlisted_backends(), worker_lock, &Backend::name);
  lock.name = deployment_lock;
  lock.summary = "an application with its services, as lockstep.toml describes it";
  lock.source = "docs/applications.md";
  lock.steps = {"committing", stop_step};
  lock.client_names = program_nodes;
  lock.server_groups = clusters_in;
  lock.interpret = nullptr;
  lock.guests = []() -> std::unique_ptr<Guests> { return std::make_unique<DeploymentCluster>(); };
  unlisted_backends().push_back(std::move(lock));

  Workload work = *std::ranges::find(unlisted_workloads(), worker_lock, &Workload::name);
  work.name = deployment_lock;
  unlisted_workloads().push_back(std::move(work));
}

}  // namespace lockstep::deployment
