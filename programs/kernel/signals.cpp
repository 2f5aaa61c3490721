#include "programs/kernel/signals.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <string>

#include "programs/arch/syscalls.hpp"

namespace lockstep::programs {
namespace {

constexpr std::uint64_t bit(int signal) {
  return std::uint64_t{1} << (signal - 1);
}
/// By default, these signals are ignored or only stop the process (signal(7)).
constexpr std::uint64_t harmless = bit(SIGCHLD) | bit(SIGURG) | bit(SIGWINCH) | bit(SIGCONT) |
                                   bit(SIGSTOP) | bit(SIGTSTP) | bit(SIGTTIN) | bit(SIGTTOU);

/// The address of the signal mask that applies only during the thread's call; 0 if there is none.
std::uint64_t mask_of_call(const Thread& thread) {
  switch (thread.number()) {
    case SYS_rt_sigsuspend: return thread.argument(0);
    case SYS_ppoll: return thread.argument(3);
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2: return thread.argument(4);
    default: return 0;
  }
}

}  // namespace

Signals::Signals(int tid) {
  std::ifstream status("/proc/" + std::to_string(tid) + "/status");
  const std::pair<const char*, std::uint64_t*> sets[] = {{"SigPnd:", &own},
                                                         {"ShdPnd:", &shared},
                                                         {"SigBlk:", &blocked},
                                                         {"SigIgn:", &ignored},
                                                         {"SigCgt:", &caught}};
  for (std::string line; std::getline(status, line);) {
    for (const auto& [name, set] : sets) {
      if (line.starts_with(name)) *set = std::stoull(line.substr(8), nullptr, 16);
    }
  }
}

bool is_interrupted(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all) {
  Signals signals(thread.tid);
  const std::uint64_t mask = mask_of_call(thread);
  if (mask != 0) signals.blocked = thread.peek<std::uint64_t>(mask);
  // The signals that sigwait(3) waits for end the call although they are blocked.
  if (thread.number() == SYS_rt_sigtimedwait) {
    signals.blocked &= ~thread.peek<std::uint64_t>(thread.argument(0));
  }
  if (may_read_signalfd(thread) && (signals.own | signals.shared) != 0) return true;
  if ((signals.own & ~signals.blocked) != 0) return true;
  // Linux interrupts only one thread of a process: the oldest that does not block the signal.
  for (const auto& other : all) {
    if (other.get() == &thread) break;
    if (other->exited || other->process != thread.process) continue;
    signals.shared &= Signals(other->tid).blocked;
  }
  return (signals.shared & ~signals.blocked) != 0;
}

bool has_own_signal_mask(const Thread& thread) {
  return mask_of_call(thread) != 0 || thread.number() == SYS_rt_sigtimedwait;
}

bool may_read_signalfd(const Thread& thread) {
  if (!thread.process->reads_signals) return false;
  switch (thread.number()) {
    case SYS_read: {
      struct stat status{};  // A signalfd is an anonymous inode, so it is neither pipe nor socket.
      ::fstat(thread.borrow(thread.integer(0)).number(), &status);
      return !S_ISFIFO(status.st_mode) && !S_ISSOCK(status.st_mode);
    }
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2: return true;
    default: return false;
  }
}

bool is_restartable(const Thread& thread) {
  constexpr int restartable[] = {SYS_read,    SYS_readv,    SYS_recvfrom, SYS_recvmsg, SYS_accept,
                                 SYS_accept4, SYS_connect,  SYS_write,    SYS_writev,  SYS_sendto,
                                 SYS_sendmsg, SYS_sendmmsg, SYS_sendfile, SYS_open,    SYS_openat,
                                 SYS_wait4,   SYS_waitid,   SYS_flock,    SYS_fcntl};
  if (thread.number() == SYS_futex) return thread.argument(3) == 0;  // only without a timeout
  return !thread.progress.has_socket_timeout &&
         std::ranges::count(restartable, thread.number()) > 0;
}

/// complete_signal in kernel/signal.c prefers the main thread, and otherwise takes any thread that
/// does not block the signal.
bool gets_the_signal(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all) {
  const Signals signals(thread.tid);
  if ((signals.own & ~signals.blocked) != 0) return true;
  std::uint64_t for_this_thread = signals.shared & ~signals.blocked;
  for (const auto& other : all) {
    const bool is_rival =
        other.get() != &thread && !other->exited && other->process == thread.process;
    if (is_rival && thread.tid != thread.process->pid)
      for_this_thread &= Signals(other->tid).blocked;
  }
  return for_this_thread != 0;
}

bool would_take_signal(int tid) {
  const Signals signals(tid);
  return (signals.shared & ~signals.blocked) != 0;
}

bool is_stopping(const Process& process, int signal) {
  if (process.node_pid == 1) return false;
  if (signal != SIGTSTP && signal != SIGTTIN && signal != SIGTTOU) return signal == SIGSTOP;
  const Signals signals(process.pid);
  return ((signals.blocked | signals.ignored | signals.caught) & bit(signal)) == 0;
}

/// A fatal signal stays pending until the process is reaped (get_signal in kernel/signal.c), and
/// its pidfd is readable before that.
bool is_dying(const Process& process) {
  const Signals signals(process.pid);
  if ((signals.shared & ~(signals.blocked | signals.ignored | signals.caught | harmless)) != 0)
    return true;
  pollfd ended{process.pidfd.number(), POLLIN, 0};
  return ::poll(&ended, 1, 0) > 0;
}

bool is_fatal(const Process& process, int signal) {
  if (process.node_pid == 1) return false;  // It gets only what it handles (pid_namespaces(7)).
  if (signal <= 0 || signal >= 64) return false;
  const std::uint64_t one = bit(signal);
  if (signal == SIGKILL) return true;
  const Signals signals(process.pid);
  return ((signals.blocked | signals.ignored | signals.caught | harmless) & one) == 0;
}

}  // namespace lockstep::programs
