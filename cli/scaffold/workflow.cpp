#include "cli/scaffold/workflow.hpp"

#include <fmt/format.h>
#include <yaml-cpp/emitter.h>

#include <algorithm>
#include <sstream>

#include "engine/build.hpp"
#include "formats/text/shell_word.hpp"
#include "repository.hpp"
#include "template_files.hpp"

namespace lockstep {
namespace {

/// https://docs.gitlab.com/ci/docker/docker_in_docker/
constexpr const char* gitlab_docker_service = R"(  # Building images needs a privileged runner.
  services:
    - docker:28-dind
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_CERT_PATH: /certs/client
    DOCKER_TLS_VERIFY: "1"
)";

/// Debian 12 has no `docker compose`. https://docs.docker.com/engine/install/debian/
constexpr const char* docker_installation[] = {
    "curl -fsSL https://download.docker.com/linux/debian/gpg -o /etc/apt/keyrings/docker.asc",
    "echo 'deb [signed-by=/etc/apt/keyrings/docker.asc] https://download.docker.com/linux/debian "
    "bookworm stable' | tee /etc/apt/sources.list.d/docker.list",
    "apt-get update && apt-get install -y docker-ce-cli docker-buildx-plugin "
    "docker-compose-plugin"};

std::string yaml_scalar(const std::string& text, YAML::EMITTER_MANIP style = YAML::Auto) {
  YAML::Emitter scalar;
  scalar << style << text;
  return scalar.c_str();
}

/// Returns false if the text does not have the placeholder.
bool fill_placeholder(std::string& text, std::string_view placeholder, const std::string& value) {
  const std::size_t at = text.find(placeholder);
  if (at != std::string::npos) text.replace(at, placeholder.size(), value);
  return at != std::string::npos;
}

/// For a line that is an item of a list, or a key with its value. It quotes the whole value.
bool fill_scalar(std::string& line, std::string_view placeholder, const std::string& value) {
  if (line.find(placeholder) == std::string::npos) return false;
  const std::size_t start = std::min(line.find("- "), line.find(": ")) + 2;
  std::string scalar = line.substr(start);
  // A directory's name alone could be read as a number or a Boolean.
  const YAML::EMITTER_MANIP style = scalar == placeholder ? YAML::DoubleQuoted : YAML::Auto;
  fill_placeholder(scalar, placeholder, value);
  line.replace(start, std::string::npos, yaml_scalar(scalar, style));
  return true;
}

/// GitLab expands variables in the path of an artifact, and then matches it as a pattern. Its
/// runner splits that pattern and joins it again (processPath in file_archiver.go), which a
/// character class survives.
std::string literal_pattern(const std::string& path) {
  std::string pattern;
  for (const char c : path) {
    const std::string text = c == '\\' ? R"(\\)" : std::string(1, c);
    const bool is_special = std::string_view("\\*?[{}$").find(c) != std::string_view::npos;
    pattern += is_special ? "[" + text + "]" : text;
  }
  return pattern;
}

/// Leaves out empty lines.
std::string indented(std::string_view script, const std::string& indentation) {
  std::istringstream lines{std::string(script)};
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) text += indentation + line + "\n";
  }
  return text;
}

/// `directory` is the directory as the template needs it. No line gets more than one value.
std::string fill_workflow(std::string_view workflow, const WorkflowDraft& draft,
                          const std::string& directory) {
  std::vector<std::string> steps = draft.commands;
  if (!draft.packages.empty()) {
    steps.insert(steps.begin(), fmt::format("sudo apt-get update && sudo apt-get install -y {}",
                                            fmt::join(draft.packages, " ")));
  }
  const std::string prefix = draft.directory == "." ? "" : literal_pattern(draft.directory) + "/";
  std::istringstream lines(with_release(std::string(workflow)));
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with("SETUP")) {
      line.erase(line.rfind(' ') + 1);
      for (const std::string& step : steps) text += line + yaml_scalar(step) + "\n";
      continue;
    }
    if (fill_placeholder(line, "FILE_TIMES", "")) {
      text += indented(templates::file_times_py, line);
      continue;
    }
    if (!fill_scalar(line, "DIRECTORY", directory)) fill_scalar(line, "PREFIX", prefix);
    text += line + "\n";
  }
  return text;
}

}  // namespace

std::string with_release(std::string workflow) {
  const std::string repository = LOCKSTEP_REPOSITORY;  // NOLINT(readability-redundant-string-init)
  while (!repository.empty()) {
    const std::size_t hint = workflow.find("  # OWNER");
    if (hint == std::string::npos) break;
    workflow.erase(hint, workflow.find('\n', hint) - hint);
    fill_placeholder(workflow, "OWNER/lockstep", repository);
  }
  while (fill_placeholder(workflow, "VERSION", build_version())) {
  }
  return workflow;
}

std::string github_workflow(const WorkflowDraft& draft) {
  return fill_workflow(templates::test_on_github_yml, draft, draft.directory);
}

std::string gitlab_workflow(const WorkflowDraft& draft) {
  WorkflowDraft job = draft;
  std::string workflow(templates::test_on_gitlab_yml);
  if (draft.needs_docker) {  // GitHub's runners have it.
    workflow.insert(workflow.find("  before_script:"), gitlab_docker_service);
    job.commands.insert(job.commands.begin(), std::begin(docker_installation),
                        std::end(docker_installation));
  }
  return fill_workflow(workflow, job, shell_path(draft.directory));
}

}  // namespace lockstep
