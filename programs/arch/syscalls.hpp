#pragma once
// <sys/syscall.h>, made to look the same on every architecture. The vDSO includes this header too,
// so it must not need any library.

#include <sys/syscall.h>

#ifndef SYS_open
// Newer architectures such as arm64 lack the legacy syscalls of x86-64. These negative numbers
// match no real call, so code can name them everywhere. find_syscall never returns them.
// NOLINTBEGIN(readability-identifier-naming)
enum : int {
  SYS_access = -1000,
  SYS_alarm,
  SYS_arch_prctl,
  SYS_chmod,
  SYS_chown,
  SYS_creat,
  SYS_dup2,
  SYS_epoll_create,
  SYS_epoll_wait,
  SYS_fork,
  SYS_futimesat,
  SYS_getpgrp,
  SYS_inotify_init,
  SYS_lchown,
  SYS_link,
  SYS_lstat,
  SYS_mkdir,
  SYS_mknod,
  SYS_open,
  SYS_pause,
  SYS_pipe,
  SYS_poll,
  SYS_readlink,
  SYS_rename,
  SYS_rmdir,
  SYS_select,
  SYS_stat,
  SYS_symlink,
  SYS_time,
  SYS_unlink,
  SYS_utime,
  SYS_utimes,
  SYS_vfork,
};
// NOLINTEND(readability-identifier-naming)
#endif

namespace lockstep::programs::arch {

constexpr bool has_syscall(int number) {
  return number >= 0;
}

/// Makes a syscall without libc. Only the vDSO uses it, which is not built without a port.
#ifdef __x86_64__
inline long raw_syscall(long number, long first, long second) {
  long result = number;  // NOLINT(misc-const-correctness): the kernel writes it
  asm volatile("syscall" : "+a"(result) : "D"(first), "S"(second) : "rcx", "r11", "memory");
  return result;
}
#elif defined(__aarch64__)
inline long raw_syscall(long number, long first, long second) {
  register long x8 asm("x8") = number;
  register long x0 asm("x0") = first;
  register long x1 asm("x1") = second;
  asm volatile("svc #0" : "+r"(x0) : "r"(x8), "r"(x1) : "memory");
  return x0;
}
#else
long raw_syscall(long number, long first, long second);
#endif

}  // namespace lockstep::programs::arch
