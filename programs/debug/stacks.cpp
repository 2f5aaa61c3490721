// Reads the stack of a thread that is about to send a request, with the usual tool for its runtime.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <csignal>
#include "programs/debug/interruption.hpp"
#include "programs/debug/php_stack.hpp"
#include "programs/debug/stack_formats.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;

struct StackTool {
  std::string_view runtime;  // the start of the executable's name; empty for native code
  std::string_view command;  // followed by the ID of the process, or of a native thread
  std::vector<SourceLine> (*frames_of)(const std::string& output, ThreadNumbers thread);
  std::string_view help;
  bool has_exact_lines = true;
};

constexpr StackTool stack_tools[] = {
    {"python", "py-spy dump --nonblocking --json --pid", frames_of_py_spy,
     "install py-spy (pip install py-spy)"},
    {"ruby", "rbspy snapshot --nonblocking --pid", frames_of_rbspy,
     "install rbspy (cargo install rbspy)", false},
    {"", "eu-stack --source --inlines -1 -p", frames_of_eu_stack,
     "install eu-stack (apt-get install elfutils)"},
};

/// The native stack of another interpreter, or of a system's program, has none of the user's code.
const StackTool* tool_for(const fs::path& executable) {
  const std::string name = executable.filename();
  const StackTool* const tool = std::ranges::find_if(
      stack_tools, [&](const StackTool& one) { return name.starts_with(one.runtime); });
  const bool is_foreign = executable.string().starts_with("/usr/");
  return tool->runtime.empty() && is_foreign ? nullptr : tool;
}

bool is_in_library(const std::string& file) {
  constexpr std::string_view directories[] = {"-packages/", "/gems/",      "/vendor/",
                                              "/pkg/mod/",  "/lib/python", "/lib/ruby/",
                                              "/.cargo/",   "/go/src/",    "/rustc/"};
  return std::ranges::any_of(
      directories, [&](std::string_view part) { return file.find(part) != std::string::npos; });
}

/// The name of the installed package that has the file; empty for any other file.
std::string package_of(const std::string& file) {
  for (const std::string_view directory : {"-packages/", "/gems/", "/vendor/", "/pkg/mod/"}) {
    const std::size_t at = file.rfind(directory);
    if (at == std::string::npos) continue;
    const std::string rest = file.substr(at + directory.size());
    const std::string name = rest.substr(0, rest.find(directory == "/pkg/mod/" ? '@' : '/'));
    return name.ends_with(".py") ? name.substr(0, name.size() - 3) : name;
  }
  return "";
}

/// The script that pip writes for a package's command has none of the application's code.
bool is_launcher(const fs::path& file) {
  std::error_code absent;
  return fs::exists(file.parent_path().parent_path() / "pyvenv.cfg", absent) &&
         file.parent_path().filename() == "bin";
}

std::string line_of_file(const std::string& file, int number) {
  std::ifstream in(file);
  std::string line;
  for (int i = 0; i < number; ++i) {
    if (!std::getline(in, line)) return "";
  }
  line.erase(line.find_last_not_of(" \t\r") + 1);
  return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
}

/// The working directory, and those of the scripts that the command line names.
std::vector<std::string> own_directories(int pid, const fs::path& directory) {
  std::vector<std::string> all{directory / ""};
  std::ifstream words(fmt::format("/proc/{}/cmdline", pid));
  for (std::string word; std::getline(words, word, '\0');) {
    std::error_code absent;
    const fs::path file = (directory / word).lexically_normal();
    const bool is_script = fs::is_regular_file(file, absent) && !file.string().starts_with("/usr/");
    if (is_script) all.push_back(file.parent_path() / "");
  }
  return all;
}

/// Native code may have been compiled anywhere, so it has no own directories.
bool is_own_frame(const SourceLine& frame, const std::vector<std::string>& directories) {
  std::error_code absent;
  if (frame.line <= 0 || is_in_library(frame.file) || is_launcher(frame.file) ||
      !fs::is_regular_file(frame.file, absent))
    return false;
  if (directories.empty()) return !frame.file.starts_with("/usr/");
  return std::ranges::any_of(directories,
                             [&](const std::string& one) { return frame.file.starts_with(one); });
}

CallStack sorted_frames(std::vector<SourceLine> frames, const fs::path& directory,
                        const std::vector<std::string>& directories, bool has_exact_lines) {
  CallStack stack;
  for (SourceLine& frame : frames) {
    frame.file = (directory / frame.file).lexically_normal();
    frame.library = package_of(frame.file);
    const bool is_own = is_own_frame(frame, directories);
    if (!is_own && frame.library.empty()) continue;
    if (has_exact_lines) frame.text = line_of_file(frame.file, frame.line);
    if (is_own && stack.frames.empty() && !stack.installed.empty())
      frame.library = stack.installed.back().library;
    (is_own ? stack.frames : stack.installed).push_back(std::move(frame));
  }
  return stack;
}

CallStack stack_of(Kernel& kernel, Thread& thread) {
  const Process& process = *thread.process;
  const auto link = [&](std::string_view name) -> fs::path {
    return kernel.files().paths().read_proc_link(fmt::format("/proc/{}/{}", process.pid, name));
  };
  const std::string name = link("exe").filename();
  if (name == "java" && std::exchange(kernel.shared_run().may_dump_threads, false)) {
    thread.stall = 1s;  // It stays in this statement until the dump is complete.
    thread.progress.must_yield = true;
    ::kill(process.pid, SIGQUIT);
    kernel.signal_sent();
    kernel.wake_ready_threads();
  }
  if (name == "java" || name == "node") return {.runtime = name, .thread = node_pid_of(thread.tid)};
  const fs::path directory = link("cwd");
  std::vector<std::string> directories = own_directories(process.pid, directory);
  if (name.starts_with("php")) return sorted_frames(frames_of_php(thread), directory, {}, true);
  const StackTool* const tool = tool_for(link("exe"));
  if (tool == nullptr) return {};
  std::vector<std::string> command;
  std::istringstream words{std::string(tool->command)};
  for (std::string word; words >> word;) command.push_back(word);
  command.push_back(std::to_string(tool->runtime.empty() ? thread.tid : process.pid));
  const std::optional<std::string> output = run_beside(kernel, process, std::move(command));
  if (!output) return {.help = std::string(tool->help)};
  if (tool->runtime.empty()) directories.clear();
  return sorted_frames(tool->frames_of(*output, {thread.tid, node_pid_of(thread.tid)}), directory,
                       directories, tool->has_exact_lines);
}

}  // namespace

void Kernel::announce_request(Thread& thread) {
  if (!run_.before_request) return;
  run_.before_request(env_, {thread.process->node_pid, thread.serial}, [&] {
    start_->finish("its stack is read");
    return finished_ ? CallStack() : stack_of(*this, thread);
  });
}

}  // namespace lockstep::programs
