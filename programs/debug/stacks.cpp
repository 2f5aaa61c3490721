// Reads the stacks of threads that send or wait, with the usual tool for their runtime.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <csignal>
#include "core/packages.hpp"
#include "programs/debug/interruption.hpp"
#include "programs/debug/php_stack.hpp"
#include "programs/debug/stack_formats.hpp"
#include "programs/debug/tool_search.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;

struct StackTool {
  std::string_view runtime;  // the start of the executable's name; empty for native code
  std::string_view command;  // followed by the ID of the process, or of a native thread
  std::vector<SourceLine> (*frames_of)(const std::string& output, ThreadNumbers thread);
  std::string_view help;
};

constexpr StackTool stack_tools[] = {
    {"python", "py-spy dump --nonblocking --json --pid", frames_of_py_spy,
     "install py-spy (pip install py-spy)"},
    {"ruby", "rbspy snapshot --nonblocking --pid", frames_of_rbspy,
     "install rbspy (cargo install rbspy)"},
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

/// The script that pip writes for a package's command has none of the application's code.
bool is_launcher(const fs::path& file) {
  std::error_code absent;
  return fs::exists(file.parent_path().parent_path() / "pyvenv.cfg", absent) &&
         file.parent_path().filename() == "bin";
}

/// The strings in /proc/PID/cmdline or /proc/PID/environ.
std::vector<std::string> strings_of_process(int pid, std::string_view file) {
  std::vector<std::string> all;
  std::ifstream strings(fmt::format("/proc/{}/{}", pid, file));
  for (std::string one; std::getline(strings, one, '\0');) all.push_back(one);
  return all;
}

/// The working directory, and those of the scripts that the command line names.
std::vector<std::string> own_directories(int pid, const fs::path& directory) {
  std::vector<std::string> all{directory / ""};
  for (const std::string& word : strings_of_process(pid, "cmdline")) {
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
                        const std::vector<std::string>& directories) {
  CallStack stack;
  for (SourceLine& frame : frames) {
    frame.file = (directory / frame.file).lexically_normal();
    const bool is_own = is_own_frame(frame, directories);
    add_outer_frame(std::move(frame), is_own, stack);
  }
  return stack;
}

fs::path link_of(Kernel& kernel, const Process& process, std::string_view name) {
  return kernel.files().paths().read_proc_link(fmt::format("/proc/{}/{}", process.pid, name));
}

/// The Go linker puts a note with the build ID near the start (src/cmd/internal/buildid/note.go).
bool is_go_program(const Process& process) {
  constexpr std::string_view note("\x04\0\0\0Go\0\0", 8);
  std::string start(std::size_t{32} << 10, '\0');
  std::ifstream(fmt::format("/proc/{}/exe", process.pid)).read(start.data(), std::ssize(start));
  return start.find(note) != std::string::npos;
}

/// A JVM and the Go runtime print all their threads when they get this signal.
void request_thread_dump(Kernel& kernel, const Process& process) {
  ::kill(process.pid, SIGQUIT);
  kernel.signal_sent();
  kernel.wake_ready_threads();
}

/// The thread must still be in its call when the dump is made. A JVM has another thread make it.
/// Go makes it on the thread that gets the signal, and then exits.
void dump_during_call(Kernel& kernel, Thread& thread, bool is_jvm) {
  if (!is_jvm) {
    ::tgkill(thread.process->pid, thread.tid, SIGQUIT);
    return kernel.signal_sent();
  }
  thread.stall = 1s;
  thread.progress.must_yield = true;
  request_thread_dump(kernel, *thread.process);
}

CallStack stack_of(Kernel& kernel, Thread& thread) {
  const Process& process = *thread.process;
  const fs::path executable = link_of(kernel, process, "exe");
  const std::string name = executable.filename();
  if ((name == "java" || is_go_program(process)) &&
      std::exchange(kernel.shared_run().may_dump_threads, false)) {
    dump_during_call(kernel, thread, name == "java");
    return {};
  }
  if (name == "java" || name == "node") return {.runtime = name, .thread = node_pid_of(thread.tid)};
  const fs::path directory = link_of(kernel, process, "cwd");
  std::vector<std::string> directories = own_directories(process.pid, directory);
  if (name.starts_with("php")) return sorted_frames(frames_of_php(thread), directory, {});
  const StackTool* const tool = tool_for(executable);
  if (tool == nullptr) return {};
  std::vector<std::string> command;
  std::istringstream words{std::string(tool->command)};
  for (std::string word; words >> word;) command.push_back(word);
  command.front() = find_tool(command.front(),
                              {strings_of_process(process.pid, "cmdline"),
                               strings_of_process(process.pid, "environ"), executable, directory});
  command.push_back(std::to_string(tool->runtime.empty() ? thread.tid : process.pid));
  const std::optional<std::string> output = run_beside(kernel, process, std::move(command));
  if (!output) return {.help = std::string(tool->help)};
  if (tool->runtime.empty()) directories.clear();
  return sorted_frames(
      tool->frames_of(*output, {thread.tid, node_pid_of(thread.tid), thread.clear_at_exit}),
      directory, directories);
}

/// Each thread needs its own run of the tool.
std::vector<CallStack> stacks_of_threads(Kernel& kernel, const Process& process,
                                         const Thread* except) {
  constexpr std::size_t most_threads = 8;
  std::vector<CallStack> stacks;
  for (const std::unique_ptr<Thread>& thread : kernel.threads()) {
    if (thread->process != &process || thread->exited || thread.get() == except) continue;
    if (stacks.size() < most_threads) stacks.push_back(stack_of(kernel, *thread));
  }
  return stacks;
}

}  // namespace

std::vector<CallStack> Run::stacks_of(NodeId node) {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  std::vector<CallStack> stacks;
  if (machine == nullptr || machine->kernel == nullptr) return stacks;
  Kernel& kernel = *machine->kernel;
  kernel.start().finish("its stack is read");
  for (const std::unique_ptr<Process>& process : kernel.processes()) {
    if (process->exited) continue;
    const bool is_jvm = link_of(kernel, *process, "exe").filename() == "java";
    if (is_jvm || is_go_program(*process)) {
      request_thread_dump(kernel, *process);
      stacks.push_back({.runtime = is_jvm ? "java" : "go"});
    } else {
      std::ranges::move(stacks_of_threads(kernel, *process, nullptr), std::back_inserter(stacks));
    }
  }
  return stacks;
}

void Kernel::announce_request(Thread& thread) {
  thread.has_spoken = true;
  if (!run_.before_request) return;
  run_.before_request(env_, {thread.process->node_pid, thread.serial}, [&] {
    start_->finish("its stack is read");
    CallStack stack = finished_ ? CallStack() : stack_of(*this, thread);
    if (finished_ || !stack.frames.empty()) return stack;
    // A goroutine that waits has no thread, and elfutils 0.188 finds no lines of Go 1.25 or later.
    if (is_go_program(*thread.process)) return CallStack{.runtime = "go"};
    if (!stack.installed.empty())
      add_requester(stacks_of_threads(*this, *thread.process, &thread), stack);
    return stack;
  });
}

}  // namespace lockstep::programs
