#pragma once
// A process under the rules of Docker's default profile, without Docker.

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

inline void obey_filter(std::span<sock_filter> filter) {
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

/// As https://github.com/moby/moby/blob/master/profiles/seccomp/default.json has it for processes
/// without capabilities, of what programs here need.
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
  obey_filter(filter);
}

/// As in a plain chroot, or under Ubuntu's rules for user namespaces.
inline void refuse_mounts() {
  sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mount, 1, 0),
                          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                          BPF_STMT(BPF_RET | BPF_K, not_permitted)};
  obey_filter(filter);
}

/// What `ask` returns in a process of its own, which it may change for good.
inline std::string told_by_a_child(const std::function<std::string()>& ask) {
  int ends[2];
  if (::pipe(ends) != 0) return "no pipe";
  const pid_t child = ::fork();
  if (child == 0) {
    const std::string told = ask();
    ::_exit(::write(ends[1], told.data(), told.size()) < 0);
  }
  ::close(ends[1]);
  std::string told(4096, '\0');
  told.resize(static_cast<std::size_t>(std::max<ssize_t>(0, ::read(ends[0], told.data(), 4096))));
  ::close(ends[0]);
  ::waitpid(child, nullptr, 0);
  return told;
}

/// What a process under Docker's rules is told.
inline std::string told_in_a_container(std::string (*ask)()) {
  return told_by_a_child([ask] {
    confine();
    return ask();
  });
}

}  // namespace lockstep::programs
