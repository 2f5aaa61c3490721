#include "programs/kernel/startup.hpp"

#include <linux/futex.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {
namespace {

/// A program that waits in a loop needs the time to pass.
constexpr std::uint32_t most_startup_calls = 1 << 16;

/// The handlers of writes end the startup themselves, unless the call writes to a pipe.
bool can_be_in_startup(const Thread& thread) {
  switch (thread.number()) {
#define LOCKSTEP_CASE(name) case SYS_##name:
    LOCKSTEP_CALLS_THAT_INSPECT_FILES(LOCKSTEP_CASE)
    LOCKSTEP_CALLS_IN_CONTAINERS(LOCKSTEP_CASE)
#undef LOCKSTEP_CASE
    case SYS_execve:
    case SYS_exit_group:
    case SYS_wait4:
    case SYS_open:
    case SYS_openat:
    case SYS_mmap:
    case SYS_read:
    case SYS_readv:
    case SYS_write:
    case SYS_writev:
    case SYS_getrandom:
    case SYS_uname:
    case SYS_sysinfo:
    case SYS_getcpu:
    case SYS_sched_getaffinity:
    case SYS_gettid:
    case SYS_set_robust_list:
    case SYS_getpeername:
    case SYS_connect: return true;
    case SYS_socket: return thread.integer(0) == AF_UNIX;  // glibc asks nscd for the user's name.
    case SYS_futex: return (thread.integer(1) & FUTEX_CMD_MASK) == FUTEX_WAKE;
    // The children of other programs run side by side, so the seed must decide their order.
    case SYS_clone:
    case SYS_fork:
    case SYS_vfork: return thread.process->runs_shell;
    default: return false;
  }
}

bool is_ancestor_of(const Process& ancestor, const Process& process) {
  for (const Process* at = &process; at != nullptr; at = at->parent) {
    if (at == &ancestor) return true;
  }
  return false;
}

bool prints_to_node(Kernel& kernel, const Thread& thread) {
  return kernel.output().stream_of(kernel.files().paths().locate(thread.borrow(1))) ==
         Output::standard;
}

}  // namespace

Startup::Startup(Env& env)
    : env_(env),
      began_(env.steady_now()),
      first_random_(env.random()),
      random_of_helpers_(env.random().fork(env.random().drawn())) {}

void Startup::on_call(const Thread& thread) {
  if (!is_over() && (!can_be_in_startup(thread) || ++calls_ > most_startup_calls)) end();
}

bool Startup::hands_over_to(Kernel& kernel, const Thread& thread) {
  const Process& process = *thread.process;
  if (is_over() || (process.parent != nullptr && !prints_to_node(kernel, thread))) return false;
  // Two programs that run side by side must not get the same random bytes.
  const bool has_rival = std::ranges::any_of(kernel.threads(), [&](const auto& other) {
    return !other->exited && !is_ancestor_of(*other->process, process) &&
           (other->process == main_ || prints_to_node(kernel, *other));
  });
  if (has_rival) end();
  return !has_rival;
}

void Startup::hand_over(Thread& thread) {
  main_ = thread.process;
  calls_ = 0;
  env_.random() = first_random_;
  thread.history = {};
}

Random& Startup::random_of(const Process& process) {
  return is_over() || &process == main_ ? env_.random() : random_of_helpers_;
}

bool is_shell(std::string_view executable) {
  constexpr std::array<std::string_view, 7> shells{"sh",  "dash", "bash",   "zsh",
                                                   "ash", "ksh",  "busybox"};
  return std::ranges::count(shells, executable.substr(executable.rfind('/') + 1)) > 0;
}

}  // namespace lockstep::programs
