#pragma once
// The table of all syscalls that Lockstep intercepts. The other files in this directory define
// their handlers. sandbox/refusals.cpp lists the calls that always fail. Linux executes the
// rest directly: they never block, use no clock or randomness, and no other node can observe them.

#include <optional>
#include <span>
#include <string_view>

#include "env/task.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

struct Syscall {
  int number;
  std::string_view name;
  /// Replies immediately, or returns nullopt if the call must wait. Null if it always waits.
  std::optional<Reply> (*now)(Kernel& kernel, Thread& thread);
  Task<Reply> (*wait)(Kernel& kernel, Thread& thread);  // null if the call never waits
  bool only_in_containers = false;
};

// Syscalls that never wait.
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
  X(timer_delete)                 \
  X(io_setup)                     \
  X(io_submit)

// Syscalls that never wait, and that Linux executes directly outside a container.
#define LOCKSTEP_CALLS_IN_CONTAINERS(X) \
  X(getuid)                             \
  X(geteuid)                            \
  X(getresuid)                          \
  X(getgid)                             \
  X(getegid)                            \
  X(getresgid)                          \
  X(setuid)                             \
  X(setreuid)                           \
  X(setresuid)                          \
  X(setgid)                             \
  X(setregid)                           \
  X(setresgid)                          \
  X(chroot)                             \
  X(setgroups)                          \
  X(rt_sigprocmask)                     \
  X(set_tid_address)

// Syscalls that inspect files. They wait only for the shared directory (Kernel::must_wait_for).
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

// Syscalls that change files. They too wait only for the shared directory.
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

// Syscalls that seldom wait. NAME_now replies if it can, and NAME waits otherwise.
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

// Syscalls that usually wait, or that take simulated time.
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
  X(msync)                          \
  X(io_getevents)                   \
  X(io_destroy)

namespace calls {
#define LOCKSTEP_DECLARE(name) Reply name(Kernel& kernel, Thread& thread);
LOCKSTEP_CALLS_AT_ONCE(LOCKSTEP_DECLARE)
LOCKSTEP_CALLS_IN_CONTAINERS(LOCKSTEP_DECLARE)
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

/// Defines both handlers of a call in LOCKSTEP_CALLS_MOSTLY_READY from two shared functions.
#define LOCKSTEP_DEFINE_CALL(name, now, wait)                       \
  std::optional<Reply> name##_now(Kernel& kernel, Thread& thread) { \
    return now(kernel, thread);                                     \
  }                                                                 \
  Task<Reply> name(Kernel& kernel, Thread& thread) {                \
    return wait(kernel, thread);                                    \
  }

/// Writes bytes from the node's seeded random stream into the program's memory.
Reply write_random_bytes(Kernel& kernel, const Thread& thread, std::uint64_t at,
                         std::uint64_t size);

std::span<const Syscall> all_syscalls();
/// Returns null if the syscall is not intercepted.
const Syscall* find_syscall(int number);

}  // namespace lockstep::programs
