#pragma once
// What a syscall is to us, and the table of contents of this folder: every syscall of a real
// program that we answer. The kernel answers all others: they never wait, use no clock and no
// randomness, and no other node can observe them.

#include <optional>
#include <span>
#include <string_view>

#include "core/task.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

struct Call {
  int number;
  std::string_view name;
  /// Answers without waiting, or gives nothing when it has to wait. Null: it always waits.
  std::optional<Reply> (*now)(Kernel& kernel, Thread& thread);
  Task<Reply> (*wait)(Kernel& kernel, Thread& thread);  // null: it never does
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
  X(ioctl)                        \
  X(timerfd_create)               \
  X(timerfd_settime)              \
  X(timerfd_gettime)              \
  X(getitimer)                    \
  X(alarm)                        \
  X(timer_create)                 \
  X(timer_settime)                \
  X(timer_gettime)                \
  X(timer_delete)

// Those that wait only for the shared directory (Kernel::must_wait_for). These look at files, ...
#define LOCKSTEP_CALLS_THAT_INSPECT_FILES(X) \
  X(stat)                                    \
  X(lstat)                                   \
  X(fstat)                                   \
  X(newfstatat)                              \
  X(statx)                                   \
  X(statfs)                                  \
  X(fstatfs)                                 \
  X(access)                                  \
  X(faccessat)                               \
  X(faccessat2)                              \
  X(readlink)                                \
  X(readlinkat)                              \
  X(getdents64)

// ... and these change them.
#define LOCKSTEP_CALLS_THAT_CHANGE_FILES(X) \
  X(mkdir)                                  \
  X(mkdirat)                                \
  X(mknod)                                  \
  X(mknodat)                                \
  X(symlink)                                \
  X(symlinkat)                              \
  X(link)                                   \
  X(linkat)                                 \
  X(unlink)                                 \
  X(unlinkat)                               \
  X(rmdir)                                  \
  X(rename)                                 \
  X(renameat)                               \
  X(renameat2)                              \
  X(truncate)                               \
  X(ftruncate)                              \
  X(fallocate)                              \
  X(mmap)                                   \
  X(utime)                                  \
  X(utimes)                                 \
  X(futimesat)                              \
  X(utimensat)                              \
  X(chmod)                                  \
  X(fchmod)                                 \
  X(fchmodat)                               \
  X(chown)                                  \
  X(lchown)                                 \
  X(fchown)                                 \
  X(fchownat)                               \
  X(setxattr)                               \
  X(lsetxattr)                              \
  X(fsetxattr)                              \
  X(removexattr)                            \
  X(lremovexattr)                           \
  X(fremovexattr)

// Those that seldom wait: NAME_now looks whether they have to.
#define LOCKSTEP_CALLS_MOSTLY_READY(X) \
  X(poll)                              \
  X(ppoll)                             \
  X(select)                            \
  X(pselect6)                          \
  X(epoll_wait)                        \
  X(epoll_pwait)                       \
  X(epoll_pwait2)                      \
  X(open)                              \
  X(openat)                            \
  X(creat)                             \
  X(read)                              \
  X(readv)                             \
  X(recvfrom)                          \
  X(recvmsg)                           \
  X(write)                             \
  X(writev)                            \
  X(pwrite64)                          \
  X(pwritev)                           \
  X(pwritev2)                          \
  X(sendto)                            \
  X(sendmsg)                           \
  X(sendmmsg)                          \
  X(sendfile)                          \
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
  X(accept)                         \
  X(accept4)                        \
  X(connect)                        \
  X(fsync)                          \
  X(fdatasync)                      \
  X(sync)                           \
  X(syncfs)                         \
  X(msync)

namespace calls {
#define LOCKSTEP_DECLARE(name) Reply name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_AT_ONCE(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
#define LOCKSTEP_DECLARE(name) std::optional<Reply> name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_THAT_INSPECT_FILES(LOCKSTEP_DECLARE)
LOCKSTEP_CALLS_THAT_CHANGE_FILES(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
#define LOCKSTEP_DECLARE(name) std::optional<Reply> name##_now(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_MOSTLY_READY(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
#define LOCKSTEP_DECLARE(name) Task<Reply> name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_MOSTLY_READY(LOCKSTEP_DECLARE)
LOCKSTEP_CALLS_THAT_WAIT(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
}  // namespace calls

/// Defines a call of LOCKSTEP_CALLS_MOSTLY_READY by two functions that several calls share.
#define LOCKSTEP_DEFINE_CALL(name, now, wait)                       \
  std::optional<Reply> name##_now(Kernel& kernel, Thread& thread) { \
    return now(kernel, thread);                                     \
  }                                                                 \
  Task<Reply> name(Kernel& kernel, Thread& thread) {                \
    return wait(kernel, thread);                                    \
  }

/// Gives a program random bytes: the node's own, so the same in each run of a seed.
Reply fill_by_chance(Kernel& kernel, const Thread& thread, std::uint64_t at, std::uint64_t size);

std::span<const Call> all_calls();
/// Null when it is not in the table.
const Call* find_call(int number);

}  // namespace lockstep::programs
