// lockstep new: a small project with a lock, workload, fault or model of one's own.
#include <fmt/core.h>

#include <filesystem>
#include <system_error>

#include "cli/output/file.hpp"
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

void tell_of_program(const std::string& folder, const std::string& file, Terminal& terminal) {
  terminal.out << fmt::format("{}: {}, and its lockstep.toml\n", printable(folder), file);
  if (terminal.quiet) return;
  terminal.out << fmt::format("\n  cd {}\n  lockstep test\n", shell_path(folder));
}

void tell(const NewRequest& request, const std::string& folder,
          const std::vector<OutputFile>& files, Terminal& terminal) {
  if (request.what == "example") {
    terminal.out << fmt::format("{}: a ticket shop with a bug, and its lockstep.toml\n",
                                printable(folder));
    if (!terminal.quiet)
      terminal.out << fmt::format("\n  cd {}\n  lockstep test --quick\n", shell_path(folder));
    return;
  }
  if (request.what == "server") {
    terminal.out << fmt::format("{}: a lock server for several nodes, and a worker that uses it\n",
                                printable(folder));
    if (terminal.quiet) return;
    terminal.out << fmt::format(
        "\n  cd {}\n  lockstep test ./worker.py --service '3x ./server.py' --resource fence-all\n",
        shell_path(folder));
    return;
  }
  if (request.what == "workers") {
    terminal.out << fmt::format("{}: an example worker for each cluster\n",
                                printable(folder));
    if (terminal.quiet) return;
    terminal.out << fmt::format("\n  cd {}\n  lockstep test ./etcd_worker.py --service etcd:3\n",
                                shell_path(folder));
    return;
  }
  if (request.what == "program") return tell_of_program(folder, files.front().name, terminal);
  terminal.out << fmt::format("{}: {}, and a test\n", printable(folder),
                              files.front().name);
  if (terminal.quiet) return;
  std::string library = "lib" + files.front().name;
  library.replace(library.rfind('.'), std::string::npos, ".so");
  terminal.out << "\n";
  for (const std::string& step : setup_commands()) terminal.out << "  " << step << "\n";
  terminal.out << fmt::format("  cd {}\n  cmake -B build && cmake --build build\n",
                              shell_path(folder));
  if (request.what == "lock") {
    terminal.out << fmt::format("  lockstep test --plugin build/{} {} --quick\n", library,
                                request.name);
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
  if (request.what == "server") return copy(example_server::files);
  if (request.what == "workers") return copy(example_workers::files);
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

Checked<ExitCode> write_app(const NewRequest& request, const VerbContext& context) {
  std::string folder = !request.output.empty() ? std::string(request.output)
                       : request.name.empty()  ? "."
                                               : request.name;
  const bool names_compose_file = folder.ends_with(".yml") || folder.ends_with(".yaml");
  const std::string compose_file = names_compose_file ? fs::path(folder).filename() : "";
  if (names_compose_file) folder = folder == compose_file ? "." : fs::path(folder).parent_path();
  const std::string path = (fs::path(folder) / "lockstep.toml").lexically_normal();
  std::error_code absent;
  if (!fs::is_directory(folder, absent))
    return complain({ExitCode::bad_file,
                     "this is not a directory",
                     folder,
                     {},
                     "name the application's directory, or its Compose file"});
  if (fs::exists(fs::symlink_status(path, absent))) {
    return complain({ExitCode::bad_file,
                     "this file already exists",
                     path,
                     {},
                     "edit it, or remove it to get a new draft"});
  }
  const Checked<AppDraft> draft = draft_app(folder, compose_file);
  if (!draft) return complain(draft.error());
  const std::string text = text_of_draft(*draft);
  if (const Checked<void> written = write_whole_file(path, text); !written)
    return complain(written.error());
  if (context.json) {
    print_json(folder, {{"lockstep.toml", text}}, context.terminal);
    return ExitCode::met;
  }
  context.terminal.out << fmt::format(
      "Wrote {}. Check the lines marked GUESS, and then run: lockstep test --dry-run{}\n",
      printable(path), folder == "." ? "" : " " + shell_path(path));
  if (!context.terminal.quiet) context.terminal.out << "\n" << text;
  return ExitCode::met;
}

}  // namespace

Checked<ExitCode> write_new(const NewRequest& request, VerbContext context) {
  if (request.what == "app") return write_app(request, context);
  if (request.name.empty())
    return wrong_usage("NAME is required", {}, "for example: lockstep new lock my-lock");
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
