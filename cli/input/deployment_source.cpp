#include "cli/input/deployment_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "findings/diagnosis/requested_lease.hpp"
#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/config/read_cluster.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using deployment::default_deployment_file;

Checked<Scenario> checked_deployment(const deployment::DeploymentSource& source,
                                     const std::string& name) {
  const auto loaded = deployment::load_deployment(source);
  if (!loaded) return bad_file(name, source.text, loaded.error());
  return deployment::scenario_of(**loaded, source, name);
}

bool names_cluster(const std::string& service) {
  return deployment::parse_cluster_choice(service) || deployment::resembles_cluster(service) ||
         deployment::parse_replicated_command(service);
}

}  // namespace

std::string deployment_file_named_by(const std::string& path) {
  std::error_code absent;
  return fs::is_directory(path, absent) ? fs::path(path) / default_deployment_file : fs::path(path);
}

FileResult<std::string> read_deployment_text(const std::string& file) {
  return read_file(file).map(
      [](const std::string& bytes) { return decode_text(bytes).value_or(bytes); });
}

bool names_deployment(const std::string& path) {
  const fs::path file = deployment_file_named_by(path);
  if (file.extension() != ".toml") return false;
  const FileResult<std::string> text = read_deployment_text(file);
  return text ? deployment::is_deployment_file(*text) : path == default_deployment_file;
}

Checked<Scenario> scenario_of_deployment(const std::string& path,
                                         const std::vector<std::string>& services) {
  const fs::path file = deployment_file_named_by(path);
  std::error_code absent;
  if (!fs::exists(file, absent)) {
    return wrong_usage("nothing to test: there is no lockstep.toml in this directory", {},
                       fs::exists("lockstep.json", absent)
                           ? "convert the checks in lockstep.json with: lockstep init"
                           : "name a lock or a program, or draft the file with: lockstep init");
  }
  const FileResult<std::string> text = read_deployment_text(file);
  if (!text) return bad_file(file, {}, text.error());
  const fs::path directory = fs::canonical(fs::absolute(file).parent_path(), absent);
  return checked_deployment({*text, directory, services}, file);
}

bool needs_deployment(const std::vector<std::string>& services) {
  if (services.size() != 1) return services.size() > 1;
  const std::string& name = services.front();
  if (names_cluster(name)) return true;
  // Alone, "redis" is the simulated one.
  return name != "redis" && deployment::find_service_kind(name) != nullptr;
}

Checked<Scenario> deployment_of_program(const std::string& command,
                                        const std::vector<std::string>& services,
                                        const std::string& directory) {
  Checked<Scenario> scenario =
      checked_deployment({.text = {},
                          .directory = fs::canonical(directory.empty() ? "." : directory),
                          .services = services,
                          .command = command},
                         command);
  // The servers of a cluster use CPU time even while they are idle.
  if (scenario) scenario->duration = std::ranges::any_of(services, names_cluster) ? 15s : 60s;
  return scenario;
}

Checked<void> check_deployment(Scenario& scenario, const std::string& scenario_path) {
  if (uses_real_programs(scenario)) deployment::hide_secrets(scenario);
  if (!runs_deployment(scenario)) return {};
  deployment::DeploymentSource source = deployment::source_of(scenario);
  std::error_code absent;
  const fs::path directory = fs::canonical(source.directory, absent);
  if (absent) return complain({ExitCode::bad_file, "directory not found", source.directory});
  source.directory = directory;
  scenario.programs.directory = source.directory;
  const auto loaded = deployment::load_deployment(source);
  if (!loaded) return bad_file(scenario_path + " (its definition)", source.text, loaded.error());
  return {};
}

}  // namespace lockstep
