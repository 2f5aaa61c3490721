#pragma once
// Imitates the restrictions of Docker's default seccomp profile, without Docker.

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>

namespace lockstep::programs {

constexpr std::uint32_t not_permitted = SECCOMP_RET_ERRNO | EPERM;

inline void install_filter(std::span<sock_filter> filter) {
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

/// Refuses those syscalls that real programs need and that Docker refuses without capabilities:
/// https://github.com/moby/moby/blob/master/profiles/seccomp/default.json
inline void confine() {
  constexpr std::uint32_t namespaces = 0x7e020000;  // the CLONE_NEW* flags
  sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_pidfd_getfd, 5, 0),
                          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mount, 4, 0),
                          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 2),
                          BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
                          BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, namespaces, 1, 0),
                          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                          BPF_STMT(BPF_RET | BPF_K, not_permitted)};
  install_filter(filter);
}

/// Refuses mount, as a plain chroot and Ubuntu's rules for user namespaces do.
inline void refuse_mounts() {
  sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mount, 1, 0),
                          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                          BPF_STMT(BPF_RET | BPF_K, not_permitted)};
  install_filter(filter);
}

/// Calls the function in a child process, which it may change permanently, and returns its result.
inline std::string result_in_child(const std::function<std::string()>& ask) {
  int ends[2];
  if (::pipe(ends) != 0) return "no pipe";
  const pid_t child = ::fork();
  if (child == 0) {
    const std::string result = ask();
    ::_exit(::write(ends[1], result.data(), result.size()) < 0);
  }
  ::close(ends[1]);
  std::string result(4096, '\0');
  result.resize(
      static_cast<std::size_t>(std::max<ssize_t>(0, ::read(ends[0], result.data(), 4096))));
  ::close(ends[0]);
  ::waitpid(child, nullptr, 0);
  return result;
}

/// Calls the function in a child process with Docker's restrictions, and returns its result.
inline std::string result_in_container(std::string (*ask)()) {
  return result_in_child([ask] {
    confine();
    return ask();
  });
}

}  // namespace lockstep::programs
