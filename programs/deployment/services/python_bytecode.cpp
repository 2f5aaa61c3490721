#include "programs/deployment/services/python_bytecode.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <map>

#include "core/cancellation.hpp"
#include "core/digest.hpp"
#include "formats/text/split_command.hpp"
#include "programs/cache_directory.hpp"
#include "programs/cache_entries.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/services/preparation.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

/// Python then keeps all bytecode below this directory, and ignores each __pycache__:
/// https://docs.python.org/3/library/sys.html#sys.pycache_prefix
constexpr const char* bytecode_variable = "PYTHONPYCACHEPREFIX";

std::string variable_of(const programs::Program& program, const std::string& name) {
  for (const std::string& variable : program.environment) {
    if (variable.starts_with(name + "=")) return variable.substr(name.size() + 1);
  }
  return {};
}

bool is_python_script(const std::string& file) {
  std::error_code absent;
  std::string head(256, '\n');
  if (fs::is_regular_file(file, absent)) std::ifstream(file).read(head.data(), std::ssize(head));
  return head.starts_with("#!") && has_part(head, "python");
}

bool runs_python(const programs::Program& program) {
  Words directories = split_at(variable_of(program, "PATH"), ':');
  directories.emplace_back(".");
  const auto is_python = [&](const std::string& word) {
    return fs::path(word).filename().string().starts_with("python") ||
           std::ranges::any_of(directories, [&](const std::string& directory) {
             const std::string file = fs::path(program.working_directory) / directory / word;
             return is_python_script(program.container ? program.container->host_path(file) : file);
           });
  };
  return std::ranges::any_of(program.argv, [&](const std::string& argument) {
    return std::ranges::any_of(split_command(argument), is_python);
  });
}

Task<void> run_until_exit(Env& env, programs::Run& run, programs::Program program) {
  (void)co_await programs::run_program(env, run, std::move(program));
  static_cast<sim::Node&>(env).world().stop();
}

/// Starts the program without its services, and copies its data directory to `copy`. Returns the
/// host's files that it opened.
std::set<std::string> start_alone(const programs::Program& program, Duration start_date,
                                  const fs::path& copy) {
  constexpr Duration time_for_imports = 3s;
  programs::Run run;
  run.start_mode = programs::StartMode::fresh;
  run.limits.calls = 500'000;  // It may try to connect without a break.
  run.host_files().keeps_opened = true;
  run.on_line = [](const programs::Line&) {};
  sim::World world({});
  const auto main = [&](Env& env) { return run_until_exit(env, run, program); };
  const NodeId node = world.add("prepare", main, start_date).id();
  run.add_host({"prepare", node});
  world.run_until(WorldTime{} + time_for_imports);
  if (fs::exists(run.data_of(node))) copy_for_server(run.data_of(node), copy);
  return run.host_files().opened();
}

/// "a/b.py" for "a/__pycache__/b.cpython-311.pyc".
std::string source_of_bytecode(const fs::path& file) {
  return file.parent_path().parent_path() /
         (split_once(file.filename().string(), '.').first + ".py");
}

/// A module that is imported after the start loses the bytecode that it has. So this needs more
/// modules without bytecode than installed ones with it.
bool is_worth_compiling(const std::set<std::string>& opened) {
  constexpr std::size_t fewest_modules = 20;
  std::set<std::string> sources = opened;
  std::size_t compiled = 0;
  for (const std::string& file : opened) {
    if (!file.ends_with(".py")) sources.erase(file);
    if (!file.ends_with(".pyc")) continue;
    sources.erase(source_of_bytecode(file));  // A traceback reads it too.
    if (has_part(file, "-packages/")) ++compiled;
  }
  return sources.size() >= std::max(fewest_modules, compiled);
}

std::string inputs_of_bytecode(const std::set<std::string>& opened) {
  std::set<std::string> inputs;
  for (const std::string& file : opened) {
    if (file.starts_with("/proc/") || file.starts_with("/sys/") ||
        file.starts_with(programs::data_dir))
      continue;
    inputs.insert(file);
    if (file.ends_with(".pyc")) inputs.insert(source_of_bytecode(file));
    if (file.ends_with(".py")) inputs.insert(fs::path(file).replace_filename("__pycache__"));
  }
  return fmt::format("{}", fmt::join(inputs, "\n"));
}

/// Python ignores bytecode whose source has another time, even with the same content.
std::string hash_of_file_times(const std::string& inputs) {
  Digest digest;
  for (const std::string& file : split_at(inputs, '\n')) {
    struct stat status{};
    if (::stat(file.c_str(), &status) != 0 || S_ISCHR(status.st_mode)) continue;
    digest.fold(fmt::format("{} {} {} {}", file, status.st_size, status.st_ctim.tv_sec,
                            status.st_ctim.tv_nsec));
  }
  return fmt::format("{:016x}", digest.value());
}

Result<std::string> compile_imports(programs::Program program, Duration start_date,
                                    const fs::path& result) {
  const fs::path empty = result.parent_path() / "empty";
  const fs::path private_disk = result.parent_path() / "disk";
  fs::create_directory(result);
  fs::create_directory(empty);
  fs::permissions(empty, fs::perms::all);  // An image may have any user.
  program.data = empty;
  std::set<std::string> opened = start_alone(program, start_date, private_disk);
  if (fs::exists(private_disk) && is_worth_compiling(opened)) {
    use_bytecode(program, empty);
    std::erase_if(program.environment, [](const std::string& variable) {
      return variable.starts_with("PYTHONDONTWRITEBYTECODE=");
    });
    opened.merge(start_alone(program, start_date, result / "files"));
  }
  if (CancellationScope::is_cancelled()) return fail(ErrorCode::invalid, "it was interrupted");
  // The entry of a program that could not be started would depend on no file, and never expire.
  if (opened.empty()) return fail(ErrorCode::unsupported);
  return inputs_of_bytecode(opened);
}

Result<std::string> find_or_compile(const NodeGroup& group, Duration start_date) {
  const programs::Program program = main_program(group, group.node_name(1), group.client_data);
  if (has_data(group) || !program.data.empty() ||
      !variable_of(program, bytecode_variable).empty() || !runs_python(program))
    return "";
  const programs::Container container = program.container.value_or(programs::Container());
  Digest key;
  key.fold(fmt::format("{}\n{}\n{}\n{} {} {}", fmt::join(program.argv, "\n"),
                       fmt::join(program.environment, "\n"),
                       (fs::current_path() / program.working_directory).string(), container.root,
                       container.user, start_date.count()));
  for (const programs::Mount& mount : container.mounts) key.fold(mount.source + ":" + mount.target);
  const auto make = [&](const fs::path& to) { return compile_imports(program, start_date, to); };
  Result<std::string> entry = programs::find_or_make_entry(
      programs::cache_directory("bytecode") / fmt::format("{:016x}", key.value()),
      {make, hash_of_file_times});
  if (entry) return fs::exists(*entry + "/files") ? *entry + "/files" : "";
  if (entry.error().code == ErrorCode::unsupported) return "";  // The run itself will say why.
  return entry;
}

}  // namespace

Result<std::string> bytecode_of(const NodeGroup& group, Duration start_date) {
  static std::mutex mutex;
  static std::map<std::pair<const NodeGroup*, Duration>, std::string> directories;
  const std::lock_guard lock(mutex);
  const std::pair key(&group, start_date);
  if (directories.contains(key)) return directories[key];
  try {
    Result<std::string> directory = find_or_compile(group, start_date);
    if (directory) directories[key] = *directory;
    return directory;
  } catch (const fs::filesystem_error& error) {
    return fail(ErrorCode::invalid, error.what());
  } catch (const sim::GaveUp& error) {
    return fail(ErrorCode::invalid, fmt::format("the program's start {}", error.what()));
  }
}

void use_bytecode(programs::Program& program, const std::string& directory) {
  if (directory.empty()) return;
  program.data = directory;
  program.environment.push_back(fmt::format("{}={}", bytecode_variable, programs::data_dir));
}

}  // namespace lockstep::deployment
