#include "cli/input/deployment_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/read_cluster.hpp"
#include "programs/deployment/service_kinds.hpp"
#include "programs/workers/command.hpp"
#include "reports/diagnosis/requested_lease.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using deployment::default_deployment_file;

fs::path file_named_by(const std::string& path) {
  std::error_code absent;
  return fs::is_directory(path, absent) ? fs::path(path) / default_deployment_file : fs::path(path);
}

FileResult<std::string> read_text(const fs::path& file) {
  return read_file(file).map(
      [](const std::string& bytes) { return decode_text(bytes).value_or(bytes); });
}

Checked<Scenario> checked_deployment(const deployment::DeploymentSource& source,
                                     const std::string& name) {
  const auto loaded = deployment::load_deployment(source);
  if (!loaded) return bad_file(name, source.text, loaded.error());
  return deployment::scenario_of(**loaded, source, name);
}

std::string nearest_deployment_directory(const fs::path& start) {
  std::error_code absent;
  for (fs::path at = fs::weakly_canonical(fs::absolute(start), absent); at.has_relative_path();
       at = at.parent_path()) {
    if (fs::is_regular_file(at / default_deployment_file, absent)) return at;
  }
  return {};
}

/// A program from the command line has no lockstep.toml. Its command is the scenario's name.
bool has_program_here(const Scenario& scenario) {
  const Settings& settings = scenario.lock_settings;
  return settings.contains("name") && workers::names_program(settings.text("name"));
}

bool names_cluster(const std::string& service) {
  return deployment::parse_cluster_choice(service) || deployment::resembles_cluster(service) ||
         deployment::parse_replicated_command(service);
}

}  // namespace

bool names_deployment(const std::string& path) {
  const fs::path file = file_named_by(path);
  if (file.extension() != ".toml") return false;
  const FileResult<std::string> text = read_text(file);
  return text ? deployment::is_deployment_file(*text) : path == default_deployment_file;
}

Checked<Scenario> scenario_of_deployment(const std::string& path,
                                         const std::vector<std::string>& services) {
  const fs::path file = file_named_by(path);
  std::error_code absent;
  if (!fs::exists(file, absent)) {
    return wrong_usage("nothing to test: there is no lockstep.toml in this directory", {},
                       "name a lock or a program, or draft the file with: lockstep new app");
  }
  const FileResult<std::string> text = read_text(file);
  if (!text) return bad_file(file, {}, text.error());
  const fs::path directory = fs::canonical(fs::absolute(file).parent_path(), absent);
  return checked_deployment({*text, directory, fmt::format("{}", fmt::join(services, "\n"))}, file);
}

bool needs_deployment(const std::vector<std::string>& services) {
  if (services.size() != 1) return services.size() > 1;
  const std::string& name = services.front();
  if (names_cluster(name)) return true;
  // Alone, "redis" is the simulated one.
  return name != "redis" && deployment::find_service_kind(name) != nullptr;
}

Checked<Scenario> deployment_of_program(const std::string& command,
                                        const std::vector<std::string>& services) {
  Checked<Scenario> scenario =
      checked_deployment({.text = {},
                          .directory = fs::current_path(),
                          .services = fmt::format("{}", fmt::join(services, "\n")),
                          .command = command},
                         command);
  // The servers of a cluster use CPU time even while they are idle.
  if (scenario) scenario->duration = std::ranges::any_of(services, names_cluster) ? 15s : 60s;
  return scenario;
}

Checked<void> locate_deployment(Scenario& scenario, const std::string& scenario_path) {
  if (reports::uses_real_programs(scenario)) deployment::hide_secrets(scenario.lock_settings);
  if (!runs_deployment(scenario)) return {};
  deployment::DeploymentSource source = deployment::source_of(scenario.lock_settings);
  std::error_code absent;
  if (!fs::is_directory(source.directory, absent)) {
    std::string found = nearest_deployment_directory(scenario_path);
    if (found.empty()) found = nearest_deployment_directory(".");
    if (found.empty() && has_program_here(scenario)) found = ".";
    if (found.empty()) {
      return complain({ExitCode::bad_file,
                       "the application's directory does not exist here",
                       source.directory,
                       {},
                       "run this in the directory that has its lockstep.toml"});
    }
    source.directory = found;
  }
  source.directory = fs::canonical(source.directory, absent);
  scenario.lock_settings.put("directory", source.directory);
  const auto loaded = deployment::load_deployment(source);
  if (!loaded) return bad_file(scenario_path + " (its definition)", source.text, loaded.error());
  return {};
}

}  // namespace lockstep
