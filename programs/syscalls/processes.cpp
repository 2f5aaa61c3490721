// Syscalls that create threads and processes, end them, or wait for children.
#include <linux/sched.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "programs/arch/arch.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs::calls {
namespace {

PendingClone pending_clone_of(Thread& thread, std::uint64_t flags, std::uint64_t child_tid) {
  PendingClone pending_clone;
  pending_clone.is_set = true;
  pending_clone.is_vfork = (flags & CLONE_VFORK) != 0;
  pending_clone.parent = thread.process;
  pending_clone.lineage = mix64(mix64(thread.history.lineage) + ++thread.history.children);
  if ((flags & CLONE_THREAD) != 0) pending_clone.thread_of = thread.process;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) pending_clone.clear_at_exit = child_tid;
  return pending_clone;
}

/// The children that a wait4 or waitid call asks for.
struct ChildFilter {
  const Process* parent = nullptr;
  int number = 0;  // the PID in the node; 0 for any child

  bool includes(const Process& process) const {
    return process.parent == parent && (number == 0 || process.node_pid == number);
  }
  Process* find(Kernel& kernel, bool exited) const {
    for (const auto& process : kernel.processes()) {
      if (includes(*process) && !process->reaped && process->exited >= exited) return process.get();
    }
    return nullptr;
  }
};

/// A child that was stopped or continued, if the options ask for such children.
Process* find_signaled_child(Kernel& kernel, const ChildFilter& wanted, std::uint64_t options) {
  for (const auto& child : kernel.processes()) {
    if (!child->unreported_status || child->exited || !wanted.includes(*child)) continue;
    if ((options & (child->is_stopped ? WUNTRACED : WCONTINUED)) != 0) return child.get();
  }
  return nullptr;
}

/// Linux knows nothing of a simulated stop, so Lockstep fills in the result.
Reply report_signaled_child(const Thread& thread, Process& child, std::uint64_t options) {
  const int status = child.unreported_status.value_or(0);
  if ((options & WNOWAIT) == 0) child.unreported_status.reset();
  if (thread.number() == SYS_wait4) {
    thread.poke(thread.argument(1), status);
    return {child.node_pid};
  }
  siginfo_t info{};
  info.si_signo = SIGCHLD;
  info.si_code = child.is_stopped ? CLD_STOPPED : CLD_CONTINUED;
  info.si_pid = child.node_pid;
  info.si_status = child.is_stopped ? WSTOPSIG(status) : SIGCONT;
  thread.poke(thread.argument(2), info);
  return {};
}

Task<Reply> await_child(Kernel& kernel, Thread& thread, ChildFilter wanted, std::uint64_t options) {
  if ((options & WNOHANG) == 0 && wanted.find(kernel, false)) {
    thread.ready = [&kernel, wanted, options] {
      return wanted.find(kernel, true) || find_signaled_child(kernel, wanted, options);
    };
    (void)co_await kernel.wait_until(thread, never);
  }
  Process* const signaled =
      thread.interrupted ? nullptr : find_signaled_child(kernel, wanted, options);
  if (signaled) co_return report_signaled_child(thread, *signaled, options);
  Process* const dead = thread.interrupted ? nullptr : wanted.find(kernel, true);
  if (dead && (options & WNOWAIT) == 0) dead->reaped = true;
  co_return by_kernel;
}

}  // namespace

Reply clone(Kernel&, Thread& thread) {
  const std::uint64_t child_tid = thread.argument(arch::clone_child_tid_argument());
  thread.pending_clone = pending_clone_of(thread, thread.argument(0), child_tid);
  return by_kernel;
}

Reply clone3(Kernel&, Thread& thread) {
  const auto how = thread.peek<clone_args>(thread.argument(0));
  thread.pending_clone = pending_clone_of(thread, how.flags, how.child_tid);
  return by_kernel;
}

Reply fork(Kernel&, Thread& thread) {
  thread.pending_clone = pending_clone_of(thread, 0, 0);
  return by_kernel;
}

Reply vfork(Kernel&, Thread& thread) {
  thread.pending_clone = pending_clone_of(thread, CLONE_VFORK, 0);
  return by_kernel;
}

// Kernel::resume_thread handles execve, exit and exit_group.
Reply execve(Kernel& kernel, Thread& thread) {
  // A JVM starts a child in another directory with chdir, which is not intercepted.
  if (kernel.startup().is_over()) kernel.use_real_directory(thread);
  // The path may be missing, or a symbolic link that later leads to another program.
  if (HostFiles& used = kernel.shared_run().host_files(); used.keeps_opened)
    used.on_looked_up(
        kernel.host_path_of(absolute_path(kernel, thread, named_by(thread, 0, true))));
  return by_kernel;
}

Reply exit(Kernel&, Thread&) {
  return by_kernel;
}

Reply exit_group(Kernel&, Thread&) {
  return by_kernel;
}

// These are the first syscalls of a new thread in glibc and in Go. They are intercepted only to
// make the thread wait for its turn.
Reply set_robust_list(Kernel&, Thread&) {
  return by_kernel;
}

Reply gettid(Kernel&, Thread&) {
  return by_kernel;
}

// These are the first ones in musl, for a new thread and for a new process.
Reply rt_sigprocmask(Kernel&, Thread&) {
  return by_kernel;
}

Reply set_tid_address(Kernel&, Thread&) {
  return by_kernel;
}

Task<Reply> wait4(Kernel& kernel, Thread& thread) {
  const int number = thread.integer(0);
  const ChildFilter wanted{thread.process, number > 0 ? number : 0};
  return await_child(kernel, thread, wanted, thread.argument(2) & ~std::uint64_t{WNOWAIT});
}

Task<Reply> waitid(Kernel& kernel, Thread& thread) {
  const ChildFilter wanted{thread.process, thread.argument(0) == P_PID ? thread.integer(1) : 0};
  return await_child(kernel, thread, wanted, thread.argument(3));
}

}  // namespace lockstep::programs::calls
