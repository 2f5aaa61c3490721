// Reads the stack of a thread that is about to send a request, with the usual tool for its runtime.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "programs/debug/interruption.hpp"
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
  const bool is_foreign = executable.string().starts_with("/usr/") || name == "node" ||
                          name == "java" || name.starts_with("php");
  return tool->runtime.empty() && is_foreign ? nullptr : tool;
}

bool is_in_library(const std::string& file) {
  constexpr std::string_view directories[] = {"-packages/", "/gems/",      "/vendor/",
                                              "/pkg/mod/",  "/lib/python", "/lib/ruby/",
                                              "/.cargo/",   "/go/src/",    "/rustc/"};
  return std::ranges::any_of(
      directories, [&](std::string_view part) { return file.find(part) != std::string::npos; });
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
  if (frame.line <= 0 || is_in_library(frame.file) || !fs::is_regular_file(frame.file, absent))
    return false;
  if (directories.empty()) return !frame.file.starts_with("/usr/");
  return std::ranges::any_of(directories,
                             [&](const std::string& one) { return frame.file.starts_with(one); });
}

CallStack stack_of(Kernel& kernel, const Thread& thread) {
  const Process& process = *thread.process;
  const auto link = [&](std::string_view name) {
    return kernel.files().paths().read_proc_link(fmt::format("/proc/{}/{}", process.pid, name));
  };
  const StackTool* const tool = tool_for(link("exe"));
  if (tool == nullptr) return {};
  std::vector<std::string> command;
  std::istringstream words{std::string(tool->command)};
  for (std::string word; words >> word;) command.push_back(word);
  command.push_back(std::to_string(tool->runtime.empty() ? thread.tid : process.pid));
  const std::optional<std::string> output = run_beside(kernel, process, std::move(command));
  if (!output) return {.help = std::string(tool->help)};
  const fs::path directory = link("cwd");
  const std::vector<std::string> directories =
      tool->runtime.empty() ? std::vector<std::string>() : own_directories(process.pid, directory);
  CallStack stack;
  for (SourceLine& frame : tool->frames_of(*output, {thread.tid, node_pid_of(thread.tid)})) {
    frame.file = (directory / frame.file).lexically_normal();
    if (!is_own_frame(frame, directories)) continue;
    if (tool->has_exact_lines) frame.text = line_of_file(frame.file, frame.line);
    stack.frames.push_back(std::move(frame));
  }
  return stack;
}

}  // namespace

void Kernel::announce_request(Thread& thread) {
  if (!run_.before_request) return;
  run_.before_request(env_, {thread.process->node_pid, thread.serial},
                      [&] { return stack_of(*this, thread); });
}

}  // namespace lockstep::programs
