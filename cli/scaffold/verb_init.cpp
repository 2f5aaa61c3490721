// lockstep init: drafts a lockstep.toml, and a CI workflow that tests it. It also converts a
// lockstep.json.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "backends/backend.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/file.hpp"
#include "cli/output/folder.hpp"
#include "cli/scaffold/app_draft.hpp"
#include "cli/scaffold/old_checks.hpp"
#include "cli/scaffold/workflow.hpp"
#include "cli/verbs.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/images/host_tool.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// How a CI job usually installs the dependencies that a file lists. With py-spy, a report has
/// the lines of Python code.
struct DependencyFile {
  const char* name;
  const char* packages;
  const char* command;
};
constexpr DependencyFile dependency_files[] = {
    {"requirements.txt", "python3-pip",
     "sudo pip install --break-system-packages --ignore-installed py-spy -r requirements.txt"},
    {"package-lock.json", "npm", "npm ci"},
    {"Gemfile", "ruby-bundler", "sudo bundle install"},
    {"go.mod", "golang-go", "go build"},
    {"CMakeLists.txt", "cmake g++-12", "CXX=g++-12 cmake -B build && cmake --build build"},
    {"pyproject.toml", "python3-pip",
     "sudo pip install --break-system-packages --ignore-installed py-spy ."},
    {"package.json", "npm", "npm install"}};

struct ProjectDraft {
  fs::path directory = ".";
  std::string text{};  // of lockstep.toml
  WorkflowDraft workflow{};
  bool is_application = false;
  std::vector<std::string> host_directories{"."};  // whose programs run without an image
  std::vector<std::string> unused_builds{};
  ConvertedChecks checks{};  // without a script if there is no lockstep.json
};

bool is_present(const fs::path& path) {
  std::error_code absent;
  return fs::exists(fs::symlink_status(path, absent));
}

void add_package(const std::string& package, WorkflowDraft& workflow) {
  if (std::ranges::count(workflow.packages, package) == 0) workflow.packages.push_back(package);
}

void add_packages_of(const std::string& service, WorkflowDraft& workflow) {
  const auto* const kind = deployment::find_service_kind(service.substr(0, service.find(':')));
  if (kind == nullptr) return;
  // Debian has no MySQL and no Valkey.
  if (kind->packages.empty()) return add_packages_of(kind->stand_in, workflow);
  add_package(kind->packages, workflow);
}

void add_image_needs(const std::vector<std::string>& builds, WorkflowDraft& workflow) {
  add_package("skopeo umoci", workflow);
  for (const std::string& build : builds) {
    if (build.empty()) continue;
    deployment::add_once(workflow.commands, build);
    workflow.needs_docker = true;
  }
}

void add_dependencies(const fs::path& top, const std::string& directory, WorkflowDraft& workflow) {
  for (const DependencyFile& file : dependency_files) {
    if (!is_present(top / directory / file.name)) continue;
    add_package(file.packages, workflow);
    workflow.commands.push_back(
        directory == "." ? file.command
                         : fmt::format("(cd {} && {})", shell_path(directory), file.command));
    return;
  }
}

/// A file that exists says more about the groups than a draft can.
void add_needs_of_file(const fs::path& file, ProjectDraft& draft) {
  ScenarioRequest request;
  request.lock = file;
  const Checked<DrawOptions> options = drawing(request);
  if (!options) {  // It may use images that are not built on this machine.
    if (!draft.unused_builds.empty()) add_image_needs(draft.unused_builds, draft.workflow);
    return;
  }
  const auto loaded = deployment::deployment_of(options->base);
  if (!loaded) return;
  for (const auto* groups : {&(*loaded)->services, &(*loaded)->programs, &(*loaded)->jobs}) {
    for (const deployment::NodeGroup& group : *groups) {
      if (group.image) {
        add_image_needs({group.image->build_command}, draft.workflow);
      } else if (group.kind != nullptr) {
        add_packages_of(group.kind->names.front(), draft.workflow);
      } else if (!group.stub) {
        deployment::add_once(draft.host_directories,
                             fs::proximate(group.directory, draft.directory));
      }
    }
  }
}

Checked<ProjectDraft> draft_application(const fs::path& directory, const std::string& compose) {
  const Checked<AppDraft> app = draft_app(directory, compose);
  if (!app) return complain(app.error());
  ProjectDraft draft{directory, text_of_draft(*app), {}, true};
  for (const DraftService& service : app->services) add_packages_of(service.kind, draft.workflow);
  if (!app->compose_file.empty()) draft.host_directories = app->host_directories;
  if (!app->installation.command.empty()) {
    add_package(app->installation.packages, draft.workflow);
    draft.workflow.commands.push_back(app->installation.command);
    draft.host_directories.clear();
  }
  if (app->uses_images) add_image_needs(app->builds, draft.workflow);
  draft.unused_builds = app->unused_builds;
  return draft;
}

Checked<ProjectDraft> draft_of_checks(const fs::path& file, const VerbContext& context) {
  const Checked<ConvertedChecks> checks = convert_checks(file, context.plugins);
  if (!checks) return complain(checks.error());
  return ProjectDraft{.directory = file.has_parent_path() ? file.parent_path() : ".",
                      .text = checks->project,
                      .checks = *checks};
}

Checked<ProjectDraft> draft_project(const InitRequest& request, const VerbContext& context) {
  const fs::path target = request.target;
  std::error_code absent;
  if (find_backend(request.target) == nullptr && fs::is_directory(target, absent)) {
    return is_present(target / old_checks_file) ? draft_of_checks(target / old_checks_file, context)
                                                : draft_application(target, "");
  }
  if (target.extension() == ".json") return draft_of_checks(target, context);
  if (target.extension() == ".yml" || target.extension() == ".yaml")
    return draft_application(target.has_parent_path() ? target.parent_path() : ".",
                             target.filename());
  ScenarioRequest scenario = request.options;
  scenario.lock = request.target;
  if (const Checked<DrawOptions> known = drawing(scenario); !known) return complain(known.error());
  scenario.plugins = context.plugins;
  ProjectDraft draft{.text = text_of_target(scenario)};
  for (const std::string& service : scenario.services) add_packages_of(service, draft.workflow);
  return draft;
}

/// A directory that a repository ignores, such as one below build/, is not a part of it.
fs::path repository_of(const fs::path& directory) {
  constexpr std::uint64_t most_output = 4096;
  const fs::path start = fs::canonical(directory);
  for (fs::path at = start; at.has_relative_path(); at = at.parent_path()) {
    if (!is_present(at / ".git")) continue;
    const auto ignored = programs::run_host_tool(
        {"git", "-C", at, "--git-dir=.git", "--work-tree=.", "check-ignore", "-q", start},
        most_output);
    return ignored ? directory : fs::proximate(at);
  }
  return directory;
}

/// GitLab has one file for all jobs, so one that exists must include the new one.
OutputFile workflow_file(const std::string& system, ProjectDraft draft) {
  for (const std::string& directory : draft.host_directories)
    add_dependencies(draft.directory, directory, draft.workflow);
  const fs::path root = repository_of(draft.directory);
  draft.workflow.directory = fs::relative(draft.directory, root);
  const bool has_gitlab = is_present(root / ".gitlab-ci.yml");
  if (system == "github" || (system.empty() && !has_gitlab))
    return {(root / github_workflow_path).lexically_normal(), github_workflow(draft.workflow)};
  return {(root / (has_gitlab ? ".gitlab/lockstep.yml" : ".gitlab-ci.yml")).lexically_normal(),
          gitlab_workflow(draft.workflow)};
}

void print_init(const std::vector<std::string>& written, const std::vector<std::string>& kept,
                const ProjectDraft& draft, const VerbContext& context) {
  std::ostream& out = context.terminal.out;
  if (context.json) {
    JsonWriter json;
    json.object().field("schema_version", 1).field("files", written).field("kept", kept);
    json.field("notes", draft.checks.notes).end();
    out << json.text() << "\n";
    return;
  }
  for (const std::string& file : written) {
    out << "Wrote " << printable(file) << "\n";
    if (file.ends_with(".gitlab/lockstep.yml"))
      out << "Add it to .gitlab-ci.yml with: include: .gitlab/lockstep.yml\n";
  }
  for (const std::string& file : kept) out << "Kept the existing " << printable(file) << "\n";
  for (const std::string& note : draft.checks.notes) out << "note: " << printable(note) << "\n";
  if (context.terminal.quiet) return;
  if (!draft.checks.script.empty()) {
    out << fmt::format(
        "\nThe script has one command for each check. Run it in your workflow, and delete the JSON "
        "file:\n\n  {}bash {}\n\n`lockstep test` tries more faults on the target in "
        "lockstep.toml.\n",
        draft.directory == "." ? "" : "cd " + shell_path(draft.directory) + " && ",
        checks_script_file);
    return;
  }
  out << fmt::format("\nCheck the lines marked GUESS, and then run:\n\n  lockstep test{}{}\n",
                     draft.is_application ? " --dry-run" : "",
                     draft.directory == "." ? "" : " " + shell_path(draft.directory));
}

}  // namespace

Checked<ExitCode> init_project(const InitRequest& request, const VerbContext& context) {
  Checked<ProjectDraft> draft = draft_project(request, context);
  if (!draft) return complain(draft.error());
  const fs::path file = (draft->directory / deployment::default_deployment_file).lexically_normal();
  if (is_present(file)) add_needs_of_file(file, *draft);
  std::vector<OutputFile> files{{file, draft->text}};
  const bool has_checks = !draft->checks.script.empty();
  if (has_checks) files.push_back({file.parent_path() / checks_script_file, draft->checks.script});
  // Whoever has checks has a workflow that runs them.
  if (request.ci != "none" && !(has_checks && request.ci.empty()))
    files.push_back(workflow_file(request.ci, *draft));
  std::vector<std::string> written;
  std::vector<std::string> kept;
  for (const OutputFile& one : files) {
    if (is_present(one.name)) {
      kept.push_back(one.name);
      continue;
    }
    if (const Checked<void> ok = write_whole_file(one.name, one.content, FileOwner::user); !ok)
      return complain(ok.error());
    written.push_back(one.name);
  }
  print_init(written, kept, *draft, context);
  return ExitCode::met;
}

}  // namespace lockstep
