#include "programs/copies/call_effects.hpp"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <climits>
#include <cstring>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {
namespace {

// clang-format off
constexpr int without_effect[] = {
    SYS_access, SYS_capget, SYS_clock_getres, SYS_faccessat, SYS_faccessat2, SYS_fadvise64,
    SYS_fdatasync, SYS_fgetxattr, SYS_flistxattr, SYS_fstat, SYS_fstatfs, SYS_fsync,
    SYS_get_mempolicy, SYS_get_robust_list, SYS_getcwd, SYS_getegid, SYS_geteuid, SYS_getgid,
    SYS_getgroups, SYS_getpeername, SYS_getpgid, SYS_getpgrp, SYS_getpid, SYS_getppid,
    SYS_getpriority, SYS_getresgid, SYS_getresuid, SYS_getrlimit, SYS_getsid, SYS_getsockname,
    SYS_getsockopt, SYS_gettid, SYS_getuid, SYS_getxattr, SYS_lgetxattr, SYS_listxattr,
    SYS_llistxattr, SYS_lstat, SYS_mincore, SYS_msync, SYS_newfstatat, SYS_poll, SYS_pread64,
    SYS_preadv, SYS_pselect6, SYS_readahead, SYS_readlink, SYS_readlinkat, SYS_rt_sigpending,
    SYS_sched_get_priority_max, SYS_sched_get_priority_min, SYS_sched_getparam,
    SYS_sched_getscheduler, SYS_select, SYS_stat, SYS_statfs, SYS_statx, SYS_sync_file_range};

constexpr int without_inputs[] = {
    SYS_arch_prctl, SYS_brk, SYS_close, SYS_close_range, SYS_clone, SYS_dup, SYS_dup2, SYS_dup3,
    SYS_epoll_create, SYS_epoll_create1, SYS_epoll_wait, SYS_eventfd2, SYS_exit, SYS_exit_group,
    SYS_fallocate, SYS_fchdir, SYS_fchmod, SYS_fchown, SYS_flock, SYS_fork, SYS_ftruncate,
    SYS_getdents64, SYS_inotify_init, SYS_inotify_init1, SYS_inotify_rm_watch, SYS_kill, SYS_listen,
    SYS_lseek, SYS_madvise, SYS_membarrier, SYS_mlock, SYS_mlock2, SYS_mlockall, SYS_mmap,
    SYS_mprotect, SYS_mremap, SYS_munlock, SYS_munmap, SYS_pause, SYS_pidfd_open, SYS_pipe,
    SYS_pipe2, SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect, SYS_read, SYS_set_robust_list,
    SYS_set_tid_address, SYS_setgid, SYS_setpgid, SYS_setpriority, SYS_setresgid, SYS_setresuid,
    SYS_setsid, SYS_setuid, SYS_shutdown, SYS_socket, SYS_socketpair, SYS_tgkill, SYS_tkill,
    SYS_umask, SYS_vfork, SYS_wait4, SYS_waitid};
// clang-format on

/// What an argument points to.
enum class Pointee : std::uint8_t {
  nothing,
  text,
  texts,      // an array of strings that ends with null
  structure,  // of at most `largest_structure` bytes
  bytes,      // The next argument is their number, as for the following three.
  pollfds,
  buffers,  // iovecs to be filled
  data,     // iovecs and their contents
  message_buffers,
  message,
};
constexpr std::size_t largest_structure = 32;

struct CallInputs {
  int number;
  Pointee arguments[6];
};

const CallInputs* find_inputs(int number) {
  using enum Pointee;
  static constexpr CallInputs with_inputs[] = {
      {SYS_bind, {nothing, bytes}},
      {SYS_chdir, {text}},
      {SYS_chmod, {text}},
      {SYS_chown, {text}},
      {SYS_clone3, {bytes}},
      {SYS_connect, {nothing, bytes}},
      {SYS_creat, {text}},
      {SYS_epoll_ctl, {nothing, nothing, nothing, structure}},
      {SYS_epoll_pwait, {nothing, nothing, nothing, nothing, bytes}},
      {SYS_epoll_pwait2, {nothing, nothing, nothing, structure, bytes}},
      {SYS_execve, {text, texts, texts}},
      {SYS_fchmodat, {nothing, text}},
      {SYS_fchownat, {nothing, text}},
      {SYS_fcntl, {nothing, nothing, structure}},
      {SYS_inotify_add_watch, {nothing, text}},
      {SYS_ioctl, {nothing, nothing, structure}},
      {SYS_link, {text, text}},
      {SYS_linkat, {nothing, text, nothing, text}},
      {SYS_memfd_create, {text}},
      {SYS_mkdir, {text}},
      {SYS_mkdirat, {nothing, text}},
      {SYS_mknodat, {nothing, text}},
      {SYS_open, {text}},
      {SYS_openat, {nothing, text}},
      {SYS_ppoll, {pollfds, nothing, structure, bytes}},
      {SYS_prctl, {nothing, structure, nothing, nothing, text}},
      {SYS_prlimit64, {nothing, nothing, structure}},
      {SYS_pwrite64, {nothing, bytes}},
      {SYS_pwritev, {nothing, data}},
      {SYS_pwritev2, {nothing, data}},
      {SYS_readv, {nothing, buffers}},
      {SYS_recvfrom, {nothing, nothing, nothing, nothing, nothing, structure}},
      {SYS_recvmsg, {nothing, message_buffers}},
      {SYS_rename, {text, text}},
      {SYS_renameat, {nothing, text, nothing, text}},
      {SYS_renameat2, {nothing, text, nothing, text}},
      {SYS_rmdir, {text}},
      {SYS_rt_sigaction, {nothing, structure}},
      {SYS_rt_sigprocmask, {nothing, structure}},
      {SYS_rt_sigsuspend, {bytes}},
      {SYS_rt_sigtimedwait, {structure, nothing, structure}},
      {SYS_sched_setscheduler, {nothing, nothing, structure}},
      {SYS_sendmsg, {nothing, message}},
      {SYS_sendto, {nothing, bytes, nothing, nothing, bytes}},
      {SYS_setrlimit, {nothing, structure}},
      {SYS_setsockopt, {nothing, nothing, nothing, bytes}},
      {SYS_sigaltstack, {structure}},
      {SYS_signalfd4, {nothing, bytes}},
      {SYS_symlink, {text, text}},
      {SYS_symlinkat, {text, nothing, text}},
      {SYS_truncate, {text}},
      {SYS_unlink, {text}},
      {SYS_unlinkat, {nothing, text}},
      {SYS_utimensat, {nothing, text, structure}},
      {SYS_write, {nothing, bytes}},
      {SYS_writev, {nothing, data}},
  };
  const auto* const found = std::ranges::find(with_inputs, number, &CallInputs::number);
  return found == std::end(with_inputs) ? nullptr : found;
}

class InputReader {
 public:
  explicit InputReader(int tid) : tid_(tid) {}

  void add(Pointee what, std::uint64_t at, std::uint32_t count) {
    constexpr std::size_t pollfd_size = 8;
    if (at == 0) return;
    switch (what) {
      case Pointee::nothing: return;
      case Pointee::text: return add_text(at);
      case Pointee::texts: return add_texts(at);
      case Pointee::structure: return add_bytes(at, largest_structure);
      case Pointee::bytes: return add_bytes(at, count);
      case Pointee::pollfds: return add_bytes(at, count * pollfd_size);
      case Pointee::buffers:
      case Pointee::data: return add_iovecs(at, count, what == Pointee::data);
      case Pointee::message_buffers:
      case Pointee::message: return add_message(at, what == Pointee::message);
    }
  }

  MemoryCopies take() { return std::move(copies_); }

 private:
  static std::uint64_t address(const void* pointer) {
    return reinterpret_cast<std::uint64_t>(pointer);
  }

  template <class T>
  T peek(std::uint64_t at) const {
    T value{};
    read_memory(tid_, at, &value, sizeof value);
    return value;
  }

  void add_bytes(std::uint64_t at, std::size_t size) {
    std::string bytes(std::min<std::size_t>(size, INT_MAX), '\0');
    bytes.resize(read_memory(tid_, at, bytes.data(), bytes.size()));
    if (!bytes.empty()) copies_.push_back({0, at, size, std::move(bytes)});
  }

  void add_text(std::uint64_t at) {
    constexpr std::size_t longest_argument = 128 << 10;  // MAX_ARG_STRLEN in execve(2)
    char part[256];
    std::size_t length = 0;
    for (std::size_t more = sizeof part; more == sizeof part && length < longest_argument;) {
      more = ::strnlen(part, read_memory(tid_, at + length, part, sizeof part));
      length += more;
    }
    add_bytes(at, length + 1);
  }

  void add_texts(std::uint64_t at) {
    std::uint64_t end = at;
    for (; peek<std::uint64_t>(end) != 0; end += sizeof end) add_text(peek<std::uint64_t>(end));
    add_bytes(at, end - at + sizeof end);
  }

  void add_iovecs(std::uint64_t at, std::size_t count, bool has_data) {
    count = std::min<std::size_t>(count, UIO_MAXIOV);
    add_bytes(at, count * sizeof(iovec));
    for (std::size_t i = 0; has_data && i < count; ++i) {
      const auto part = peek<iovec>(at + i * sizeof(iovec));
      add_bytes(address(part.iov_base), part.iov_len);
    }
  }

  void add_message(std::uint64_t at, bool has_data) {
    const auto message = peek<msghdr>(at);
    add_bytes(at, sizeof message);
    add_iovecs(address(message.msg_iov), message.msg_iovlen, has_data);
    if (!has_data) return;
    add_bytes(address(message.msg_name), message.msg_namelen);
    add_bytes(address(message.msg_control), message.msg_controllen);
  }

  int tid_;
  MemoryCopies copies_;
};

CallEffect effect_of_ioctl(std::uint32_t request) {
  constexpr std::uint32_t tcgets2 = 0x802c542a;  // Its definition needs a header that conflicts.
  switch (request) {
    case TCGETS:
    case tcgets2:
    case TIOCGPGRP:
    case TIOCGWINSZ:
    case FIONREAD: return CallEffect::none;
    case FIOASYNC:
    case FIOCLEX:
    case FIONBIO:
    case FIONCLEX: return CallEffect::repeatable;
    default: return CallEffect::unknown;
  }
}

}  // namespace

std::span<const int> calls_without_effect() {
  return without_effect;
}

CallEffect effect_of(const seccomp_data& call) {
  const int number = call.nr;
  const auto second = static_cast<std::uint32_t>(call.args[1]);
  if (number == SYS_ioctl) return effect_of_ioctl(second);
  if (number == SYS_prctl && call.args[0] == PR_SET_SECCOMP) return CallEffect::unknown;
  const bool only_asks =
      ((number == SYS_rt_sigaction || number == SYS_rt_sigprocmask) && call.args[1] == 0) ||
      (number == SYS_fcntl && (second == F_GETFD || second == F_GETFL));
  if (only_asks || std::ranges::count(without_effect, number) > 0) return CallEffect::none;
  const bool is_listed =
      std::ranges::count(without_inputs, number) > 0 || find_inputs(number) != nullptr;
  return is_listed ? CallEffect::repeatable : CallEffect::unknown;
}

MemoryCopies inputs_of(const seccomp_notif& call) {
  const CallInputs* const inputs = find_inputs(call.data.nr);
  if (inputs == nullptr) return {};
  InputReader reader(static_cast<int>(call.pid));
  const auto& arguments = call.data.args;
  for (std::size_t i = 0; i < std::size(arguments); ++i) {
    const auto count = static_cast<std::uint32_t>(arguments[(i + 1) % std::size(arguments)]);
    reader.add(inputs->arguments[i], arguments[i], count);
  }
  return reader.take();
}

}  // namespace lockstep::programs
