#include "programs/debug/interruption.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>

#include "core/cancellation.hpp"
#include "programs/sandbox/exec.hpp"

namespace lockstep::programs {
namespace {

/// ERESTARTNOINTR in the kernel's include/linux/errno.h. A signal must be pending, or the program
/// would see this code.
constexpr int restart_after_signal = 513;
constexpr int longest_tool_run_ms = 5'000;
constexpr int longest_restart_ms = 5'000;

bool is_stop_pending(int tid) {
  std::ifstream status(fmt::format("/proc/{}/status", tid));
  std::uint64_t pending = 0;
  for (std::string word; status >> word;) {
    if (word == "SigPnd:" && status >> std::hex >> pending) break;
  }
  return (pending >> (SIGSTOP - 1) & 1) != 0;
}

void restart_call(const Kernel& kernel, const Thread& thread) {
  seccomp_notif_resp reply{};
  reply.id = thread.call.id;
  reply.error = -restart_after_signal;
  send_reply(kernel.listener(), reply);
}

/// A restarted call has a new ID. Anything else means that the thread has run a signal handler.
void receive_restarted_calls(Kernel& kernel, std::vector<Thread*> threads) {
  while (!threads.empty()) {
    pollfd listener{kernel.listener(), POLLIN, 0};
    seccomp_notif call{};
    const bool has_call = ::poll(&listener, 1, longest_restart_ms) == 1 &&
                          ::ioctl(listener.fd, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0;
    const auto thread = std::ranges::find(threads, static_cast<int>(call.pid), &Thread::tid);
    if (!has_call || thread == threads.end() || (*thread)->number() != call.data.nr) {
      return kernel.give_up(*threads.front(), "did not continue after its stack was read");
    }
    (*thread)->call.id = call.id;
    threads.erase(thread);
  }
}

/// Returns the process ID, or 0.
int spawn_tool(std::vector<std::string>& command, const Descriptor& output) {
  std::vector<char*> words;
  words.reserve(command.size() + 1);
  for (std::string& word : command) words.push_back(word.data());
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, output.number(), STDOUT_FILENO);
  posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  const InheritanceGuard guard;
  pid_t child = 0;
  const int error = ::posix_spawnp(&child, words[0], &actions, nullptr, words.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  return error == 0 ? child : 0;
}

}  // namespace

std::optional<std::string> run_beside(Kernel& kernel, const Process& process,
                                      std::vector<std::string> command) {
  const Descriptor output(::memfd_create("stack", MFD_CLOEXEC));
  const int child = spawn_tool(command, output);
  if (child == 0) return std::nullopt;
  std::vector<Thread*> restarted;
  for (int waited_ms = 0; ::waitpid(child, nullptr, WNOHANG) == 0; ++waited_ms) {
    if (waited_ms >= longest_tool_run_ms || CancellationScope::is_cancelled()) {
      ::kill(child, SIGKILL);
    }
    for (const std::unique_ptr<Thread>& thread : kernel.threads()) {
      const bool waits = thread->process == &process && thread->in_syscall && !thread->exited &&
                         std::ranges::count(restarted, thread.get()) == 0;
      if (!waits || !is_stop_pending(thread->tid)) continue;
      restart_call(kernel, *thread);
      restarted.push_back(thread.get());
    }
    ::poll(nullptr, 0, 1);
  }
  receive_restarted_calls(kernel, std::move(restarted));
  std::ostringstream text;
  text << std::ifstream(fmt::format("/proc/self/fd/{}", output.number())).rdbuf();
  return text.str();
}

void stop_processes(Kernel& kernel) {
  for (const std::unique_ptr<Thread>& thread : kernel.threads()) {
    if (thread->exited || !thread->in_syscall) continue;
    if (::tgkill(thread->process->pid, thread->tid, SIGSTOP) == 0) restart_call(kernel, *thread);
  }
}

}  // namespace lockstep::programs
