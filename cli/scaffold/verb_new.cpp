// lockstep new: a small project with a lock, workload, fault or model of one's own.
#include <fmt/core.h>

#include <filesystem>
#include <system_error>

#include "cli/output/staging.hpp"
#include "cli/scaffold/app_draft.hpp"
#include "cli/scaffold/install_location.hpp"
#include "cli/scaffold/new_project.hpp"
#include "cli/scaffold/workflow.hpp"
#include "cli/verbs.hpp"
#include "example_files.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "server_files.hpp"
#include "worker_files.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

tl::unexpected<Complaint> cannot_write(const std::string& folder, const std::string& why) {
  return complain({ExitCode::bad_file,
                   fmt::format("the project cannot be written: {}", why),
                   folder,
                   {},
                   "nothing was saved; choose another directory with -o"});
}

/// All of it or nothing: written beside the folder, and given its name at the end.
Checked<void> write_project(const std::string& folder, const std::vector<OutputFile>& files) {
  std::error_code failed;
  const bool is_empty_directory = fs::is_directory(folder, failed) && fs::is_empty(folder, failed);
  if (fs::exists(fs::symlink_status(folder, failed)) && !is_empty_directory) {
    return complain({ExitCode::bad_file,
                     "this path already exists",
                     folder,
                     {},
                     "remove it, or choose another directory with -o"});
  }
  try {
    const fs::path path = fs::weakly_canonical(fs::absolute(folder));
    StagingDirectory staging(path.has_filename() ? path : path.parent_path());
    for (const OutputFile& file : files) {
      staging.add_directories(fs::path(file.name).parent_path());
      staging.add(file);
    }
    staging.publish();
  } catch (const std::system_error& failure) {
    return cannot_write(folder, failure.code().message());
  }
  return {};
}

/// Their first line names Debian's Python, which has the client libraries.
void make_scripts_executable(const std::string& folder, const std::vector<OutputFile>& files) {
  for (const OutputFile& file : files) {
    if (!file.content.starts_with("#!")) continue;
    std::error_code ignored;  // Lockstep runs a script without the permission, too.
    fs::permissions(fs::path(folder) / file.name, fs::perms::owner_exec, fs::perm_options::add,
                    ignored);
  }
}

/// Empty for a project in C++.
std::string description_of(const NewRequest& request, const std::vector<OutputFile>& files) {
  if (request.what == "example") return "a ticket shop with a bug";
  if (request.what == "server") return "a lock server for several nodes, a worker that uses it";
  if (request.what == "workers") return "an example worker for each cluster";
  return request.what == "program" ? files.front().name : "";
}

void tell(const NewRequest& request, const std::string& folder,
          const std::vector<OutputFile>& files, Terminal& terminal) {
  if (const std::string description = description_of(request, files); !description.empty()) {
    terminal.out << fmt::format("{}: {}, and its lockstep.toml\n", printable(folder), description);
    if (terminal.quiet) return;
    terminal.out << fmt::format("\n  cd {}\n  lockstep test{}\n", shell_path(folder),
                                request.what == "example" ? " --quick" : "");
    return;
  }
  terminal.out << fmt::format("{}: {}, and a test\n", printable(folder), files.front().name);
  if (terminal.quiet) return;
  std::string library = "lib" + files.front().name;
  library.replace(library.rfind('.'), std::string::npos, ".so");
  terminal.out << "\n";
  for (const std::string& step : setup_commands()) terminal.out << "  " << step << "\n";
  terminal.out << fmt::format("  cd {}\n  cmake -B build && cmake --build build\n",
                              shell_path(folder));
  if (request.what == "lock") {
    terminal.out << "  lockstep test --quick\n";
  } else {
    terminal.out << fmt::format("  lockstep list --plugin build/{}\n  ctest --test-dir build\n",
                                library);
  }
}

Checked<std::vector<OutputFile>> files_for(const NewRequest& request) {
  std::vector<OutputFile> files;
  const auto copy = [&files](const auto& embedded) {
    for (const auto& [name, text] : embedded)
      files.push_back({std::string(name), std::string(text)});
    return files;
  };
  if (request.what == "example") {
    const WorkflowDraft workflow{
        .packages = {
            "gunicorn postgresql python3-flask python3-psycopg2 python3-redis redis-server"}};
    files.push_back({github_workflow_path, github_workflow(workflow)});
    return copy(example::files);
  }
  ScenarioRequest target;
  if (request.what == "server") {
    target.lock = "./worker.py";
    target.services = {"3x ./server.py"};
    target.resource = "fence-all";
    files.push_back({"lockstep.toml", text_of_target(target)});
    return copy(example_server::files);
  }
  if (request.what == "workers") {
    target.lock = "./etcd_worker.py";
    target.services = {"etcd:3"};
    files.push_back({"lockstep.toml", text_of_target(target)});
    return copy(example_workers::files);
  }
  return new_project(request.what, request.name, request.on);
}

void print_json(const std::string& folder, const std::vector<OutputFile>& files,
                Terminal& terminal) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "new").field("folder", folder);
  json.key("files").array();
  for (const OutputFile& file : files) json.value(file.name);
  json.end().end();
  terminal.out << json.text() << "\n";
}

}  // namespace

Checked<ExitCode> write_new(const NewRequest& request, VerbContext context) {
  const Checked<std::vector<OutputFile>> files = files_for(request);
  if (!files) return complain(files.error());
  const std::string folder = request.output.empty() ? request.name : request.output;
  if (const Checked<void> written = write_project(folder, *files); !written) {
    return complain(written.error());
  }
  if (request.what == "server" || request.what == "workers")
    make_scripts_executable(folder, *files);
  if (!context.json) {
    tell(request, folder, *files, context.terminal);
    return ExitCode::met;
  }
  print_json(folder, *files, context.terminal);
  return ExitCode::met;
}

}  // namespace lockstep
