#include "cli/input/project_file.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/input/deployment_source.hpp"
#include "engine/resolved_scenario.hpp"
#include "engine/saved/finding_files.hpp"
#include "formats/scenario/old_names.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

template <class Command>
std::vector<std::string> targets_of(const Command& command) {
  if constexpr (std::is_same_v<Command, TestRequest>) return expand_targets(command.targets);
  if constexpr (requires { command.scenario; }) return {command.scenario.lock};
  if constexpr (requires { command.run; }) return {command.run};
  return {};
}

}  // namespace

std::string ProjectFile::resolve(const std::string& relative) const {
  return (fs::path(path).parent_path() / relative).lexically_normal();
}

Checked<ProjectFile> project_file_of(const std::string& target) {
  if (!names_deployment(target)) return ProjectFile();
  const std::string path = deployment_file_named_by(target);
  const FileResult<std::string> text = read_deployment_text(path);
  if (!text) return ProjectFile();  // Whoever reads the deployment explains that.
  FileResult<deployment::TestSettings> test = deployment::read_test_settings(*text);
  if (!test) return bad_file(path, *text, test.error());
  for (std::string& fault : test->faults) fault = std::string(current_name(fault));
  if (test->resource) test->resource = std::string(current_name(*test->resource));
  for (std::string& setting : test->settings) setting = current_setting(setting, test->target);
  return ProjectFile{path, std::move(*test)};
}

ScenarioRequest with_project(ScenarioRequest request, const ProjectFile& project) {
  const deployment::TestSettings& test = project.test;
  if (!request.workload) request.workload = test.workload;
  if (!request.resource) request.resource = test.resource;
  if (!request.clients) request.clients = test.clients;
  if (!request.duration) request.duration = test.duration;
  if (!request.seed) request.seed = test.seed;
  if (request.services.empty()) request.services = test.services;
  request.settings.insert(request.settings.begin(), test.settings.begin(), test.settings.end());
  if (test.target.empty()) return request;
  request.lock = test.target.ends_with(".toml") ? project.resolve(test.target) : test.target;
  request.directory = fs::path(project.path).parent_path();
  return request;
}

std::vector<std::string> project_plugins(const Request& request,
                                         const std::vector<std::string>& loaded) {
  std::vector<std::string> plugins;
  const auto targets =
      std::visit([](const auto& command) { return targets_of(command); }, request.verb);
  for (const std::string& target : targets) {
    const std::string owner = project_of_finding(target);
    const ProjectFile project =
        project_file_of(owner.empty() ? target : owner).value_or(ProjectFile());
    for (const std::string& name : project.test.plugins) {
      const std::string file = project.resolve(name);
      const auto is_same = [&](const std::string& other) {
        std::error_code absent;
        return fs::equivalent(file, other, absent);
      };
      if (std::ranges::none_of(loaded, is_same) && std::ranges::none_of(plugins, is_same))
        plugins.push_back(file);
    }
  }
  return plugins;
}

std::vector<std::string> expand_targets(const std::vector<std::string>& targets) {
  if (targets.empty()) return {deployment::default_deployment_file};
  std::vector<std::string> all;
  for (const std::string& target : targets) {
    std::vector<std::string> findings;
    const bool has_only_findings =
        (std::filesystem::path(target) / "").parent_path().filename() == default_findings_directory;
    if (!names_deployment(target))
      findings = has_only_findings ? findings_and_remains_in(target) : findings_in(target);
    if (findings.empty()) findings = {target};
    all.insert(all.end(), findings.begin(), findings.end());
  }
  return all;
}

}  // namespace lockstep
