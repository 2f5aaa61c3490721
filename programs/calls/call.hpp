#pragma once
// What a syscall is to us, and the table of contents of this folder: every syscall of a real
// program that we answer, in the file that its group names. The kernel answers all others: they
// never wait for time, for another node, or for chance.

#include <optional>
#include <span>
#include <string_view>

#include "core/task.hpp"
#include "programs/thread.hpp"

namespace lockstep::programs {

class Kernel;

/// What a syscall returns. `by_kernel`: the real kernel executes it, for now it can't wait there.
struct Reply {
  std::int64_t value = 0;
  int error = 0;  // an errno
  bool by_kernel = false;
};
constexpr Reply by_kernel{0, 0, true};
constexpr Reply failed(int error) {
  return {0, error, false};
}

struct Call {
  int number;
  std::string_view name;
  /// Answers without waiting, or gives nothing when it has to wait. Null: it always waits.
  std::optional<Reply> (*now)(Kernel& kernel, Thread& thread);
  Task<Reply> (*wait)(Kernel& kernel, Thread& thread);  // null: it never does
  bool if_diskless = false;  // it comes to us only where the node has no disk of its own
};

// Those that never wait.
#define LOCKSTEP_CALLS_AT_ONCE(X) \
  X(clock_gettime)                \
  X(gettimeofday)                 \
  X(time)                         \
  X(getrusage)                    \
  X(times)                        \
  X(getrandom)                    \
  X(uname)                        \
  X(sysinfo)                      \
  X(getcpu)                       \
  X(sched_getaffinity)            \
  X(open)                         \
  X(openat)                       \
  X(mq_open)                      \
  X(clone)                        \
  X(clone3)                       \
  X(fork)                         \
  X(vfork)                        \
  X(execve)                       \
  X(exit)                         \
  X(exit_group)                   \
  X(set_robust_list)              \
  X(gettid)                       \
  X(kill)                         \
  X(tkill)                        \
  X(tgkill)                       \
  X(rt_sigqueueinfo)              \
  X(signalfd4)                    \
  X(setitimer)                    \
  X(socket)                       \
  X(bind)                         \
  X(listen)                       \
  X(getsockname)                  \
  X(getpeername)                  \
  X(setsockopt)                   \
  X(getsockopt)                   \
  X(sendto)                       \
  X(sendmsg)                      \
  X(timerfd_create)               \
  X(timerfd_settime)              \
  X(timerfd_gettime)              \
  X(getitimer)                    \
  X(alarm)                        \
  X(timer_create)                 \
  X(timer_settime)                \
  X(timer_gettime)                \
  X(timer_delete)

// Those that seldom wait: NAME_now looks whether they have to.
#define LOCKSTEP_CALLS_MOSTLY_READY(X) \
  X(poll)                              \
  X(ppoll)                             \
  X(select)                            \
  X(pselect6)                          \
  X(epoll_wait)                        \
  X(epoll_pwait)                       \
  X(epoll_pwait2)                      \
  X(read)                              \
  X(readv)                             \
  X(recvfrom)                          \
  X(recvmsg)                           \
  X(futex)                             \
  X(flock)                             \
  X(fcntl)

// Those that wait, or take a moment.
#define LOCKSTEP_CALLS_THAT_WAIT(X) \
  X(nanosleep)                      \
  X(clock_nanosleep)                \
  X(sched_yield)                    \
  X(wait4)                          \
  X(waitid)                         \
  X(pause)                          \
  X(rt_sigsuspend)                  \
  X(rt_sigtimedwait)                \
  X(write)                          \
  X(writev)                         \
  X(accept)                         \
  X(accept4)                        \
  X(connect)                        \
  X(fsync)                          \
  X(fdatasync)

// Those that change folders, which are the kernel's where the node has a disk of its own.
#define LOCKSTEP_CALLS_IN_FOLDERS(X) \
  X(creat)                           \
  X(truncate)                        \
  X(mkdir)                           \
  X(mkdirat)                         \
  X(mknod)                           \
  X(mknodat)                         \
  X(link)                            \
  X(linkat)                          \
  X(symlink)                         \
  X(symlinkat)                       \
  X(rename)                          \
  X(renameat)                        \
  X(renameat2)                       \
  X(unlink)                          \
  X(unlinkat)                        \
  X(rmdir)

namespace calls {
Reply change_without_a_disk(Kernel& kernel, Thread& thread);
#define LOCKSTEP_DECLARE(name) Reply name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_AT_ONCE(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
#define LOCKSTEP_DECLARE(name) std::optional<Reply> name##_now(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_MOSTLY_READY(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
#define LOCKSTEP_DECLARE(name) Task<Reply> name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_MOSTLY_READY(LOCKSTEP_DECLARE)
LOCKSTEP_CALLS_THAT_WAIT(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
}  // namespace calls

/// Gives a program random bytes: the node's own, so the same in each run of a seed.
Reply fill_by_chance(Kernel& kernel, const Thread& thread, std::uint64_t at, std::uint64_t size);

std::span<const Call> all_calls();
/// Null when it is not in the table.
const Call* find_call(int number);

}  // namespace lockstep::programs
