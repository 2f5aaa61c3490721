// Stops single processes of a node, and lets them continue. A stopped process gets no reply to its
// syscalls, so Linux does not know that it is stopped.
#include <signal.h>

#include <utility>

#include "programs/kernel/kernel.hpp"
#include "programs/kernel/signals.hpp"

namespace lockstep::programs {
namespace {

constexpr std::size_t longest_process_name = 15;  // TASK_COMM_LEN, less the final null byte

}  // namespace

/// An empty name stands for the node's first process.
std::vector<Process*> Kernel::processes_named(std::string_view name) const {
  std::vector<Process*> found;
  for (const auto& process : processes_) {
    if (process->exited) continue;
    const bool is_meant = name.empty()
                              ? process == processes_.front()
                              : name_of(process->pid) == name.substr(0, longest_process_name);
    if (is_meant) found.push_back(process.get());
  }
  return found;
}

bool Kernel::has_process(std::string_view name) const {
  return !processes_named(name).empty();
}

void Kernel::set_paused(std::string_view name, bool is_paused) {
  if (is_paused) {
    for (Process* const process : processes_named(name)) process->is_stopped = true;
    return;
  }
  continuations_.push_back(continue_processes(std::string(name)));
  continuations_.back().frame().resume();
}

Task<void> Kernel::continue_processes(std::string name) {
  co_await env_.sleep_for(0s);  // If the whole node is paused, this waits until it resumes.
  if (finished_) co_return;
  for (Process* const process : processes_named(name)) {
    if (process->is_stopped) continue_process(*process);
  }
  reap();
  signal_sent();
  wake_ready_threads();
}

void Kernel::continue_process(Process& process) {
  process.is_stopped = false;
  for (const int signal : std::exchange(process.deferred_signals, {})) {
    if (is_fatal(process, signal)) mark_killed(process);
    ::kill(process.pid, signal);
  }
  for (const auto& thread : threads_) {
    if (!thread->exited && thread->process == &process) thread->woken.notify();
  }
}

}  // namespace lockstep::programs
