// Linux delivers signals. Lockstep notes which processes they kill, and wakes interrupted threads.
#include "programs/kernel/signals.hpp"

#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// The processes that kill(2) sends a signal to for that `pid` argument.
std::vector<Process*> recipients(Kernel& kernel, const Thread& sender, int pid) {
  std::vector<Process*> found;
  for (const auto& process : kernel.processes()) {
    if (process->exited) continue;
    bool is_meant = process->node_pid == pid ||
                    (pid == -1 && process.get() != sender.process && process->node_pid != 1);
    if (pid == 0) is_meant = ::getpgid(process->pid) == ::getpgid(sender.tid);
    if (pid < -1) is_meant = node_pgid_of(process->pid) == -pid;
    if (is_meant) found.push_back(process.get());
  }
  return found;
}

void report_to_parent(Process& process, int status) {
  process.unreported_status = status;
  if (process.parent != nullptr && !process.parent->exited) ::kill(process.parent->pid, SIGCHLD);
}

void continue_process(Kernel& kernel, Process& process) {
  if (!process.is_stopped) return;
  report_to_parent(process, __W_CONTINUED);
  kernel.continue_process(process);
}

/// Returns true if the signal is dealt with, and the kernel must not send it.
bool simulate_job_control(Kernel& kernel, Process& process, int signal) {
  // PID 1 ignores these from its own namespace, but it would not ignore them from Lockstep.
  if (process.node_pid == 1 && (signal == SIGKILL || signal == SIGSTOP)) return true;
  if (signal == SIGCONT) continue_process(kernel, process);
  if (signal == 0 || signal == SIGCONT || signal == SIGKILL) return false;
  if (is_stopping(process, signal)) {
    if (!std::exchange(process.is_stopped, true)) report_to_parent(process, W_STOPCODE(signal));
    return true;
  }
  if (process.is_stopped) process.deferred_signals.push_back(signal);
  return process.is_stopped;
}

Reply send(Kernel& kernel, Thread& thread, int pid, int signal) {
  if (signal != 0) kernel.signal_sent();
  std::vector<Process*> targets = recipients(kernel, thread, pid);
  // The kernel must not see a call that could reach a process outside the node's programs.
  const bool may_escape = pid == -1 || (pid <= 0 && !kernel.has_pid_namespace());
  if (targets.empty()) return kernel.has_pid_namespace() && !may_escape ? by_kernel : failed(ESRCH);
  const auto handled = std::erase_if(
      targets, [&](Process* process) { return simulate_job_control(kernel, *process, signal); });
  const bool sends_itself = handled > 0 || may_escape;
  for (Process* const process : targets) {
    const bool is_other = process != thread.process;
    if (is_other && is_fatal(*process, signal)) kernel.mark_killed(*process);
    if (sends_itself) ::kill(process->pid, signal);
  }
  return sends_itself ? Reply() : by_kernel;
}

/// For a signal, which the kernel then delivers.
Task<Reply> wait_for_any(Kernel& kernel, Thread& thread, Deadline deadline = never) {
  thread.ready = [] { return false; };
  const bool came = co_await kernel.wait_until(thread, deadline);
  co_return came ? by_kernel : failed(EAGAIN);
}

}  // namespace

Reply kill(Kernel& kernel, Thread& thread) {
  return send(kernel, thread, thread.integer(0), thread.integer(1));
}

Reply tkill(Kernel& kernel, Thread& thread) {
  const auto target = std::ranges::find_if(kernel.threads(), [&thread](const auto& each) {
    return !each->exited && node_pid_of(each->tid) == thread.integer(0);
  });
  if (target == kernel.threads().end()) return failed(ESRCH);
  return send(kernel, thread, (*target)->process->node_pid, thread.integer(1));
}

Reply tgkill(Kernel& kernel, Thread& thread) {
  return send(kernel, thread, thread.integer(0), thread.integer(2));
}

Reply rt_sigqueueinfo(Kernel& kernel, Thread& thread) {
  return send(kernel, thread, thread.integer(0), thread.integer(1));
}

Reply signalfd4(Kernel&, Thread& thread) {
  thread.process->reads_signals = true;
  return by_kernel;
}

Task<Reply> pause(Kernel& kernel, Thread& thread) {
  return wait_for_any(kernel, thread);
}

Task<Reply> rt_sigsuspend(Kernel& kernel, Thread& thread) {
  return wait_for_any(kernel, thread);
}

Task<Reply> rt_sigtimedwait(Kernel& kernel, Thread& thread) {
  const std::uint64_t length = thread.argument(2);
  if (length == 0) return wait_for_any(kernel, thread);
  return wait_for_any(kernel, thread,
                      kernel.clocks().deadline_after(to_duration(thread.peek<timespec>(length))));
}

}  // namespace lockstep::programs::calls
