#include "programs/filter.hpp"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <utility>

#include "programs/calls/call.hpp"

namespace lockstep::programs {
namespace {

struct Refused {
  int number;
  int error;
};
constexpr Refused refused[] = {
    // Programs fall back to what we know.
    {SYS_io_uring_setup, ENOSYS},
    {SYS_recvmmsg, ENOSYS},
    {SYS_sync, 0},  // of the whole machine, which others use
    {SYS_syncfs, 0},
    {SYS_rseq, ENOSYS},  // it tells on which processor a thread runs
    // The machine is not theirs, though we may run as root.
    {SYS_clock_settime, EPERM},
    {SYS_settimeofday, EPERM},
    {SYS_adjtimex, EPERM},
    {SYS_clock_adjtime, EPERM},
    {SYS_sethostname, EPERM},
    {SYS_reboot, EPERM},
    {SYS_kexec_load, EPERM},
    {SYS_init_module, EPERM},
    {SYS_finit_module, EPERM},
    {SYS_bpf, EPERM},
    {SYS_ptrace, EPERM},
    {SYS_sched_setaffinity, 0},  // it has one processor: ours
};

/// Some calls are ours only if one argument has one of two values, or neither.
struct Only {
  int number;
  int argument;
  std::uint32_t first;
  std::uint32_t second;
  bool except = false;
};
constexpr Only conditions[] = {
    {SYS_write, 0, 1, 2},  // to standard output and error; other files are written to all the time
    {SYS_writev, 0, 1, 2},
    {SYS_fcntl, 1, F_SETLKW, F_OFD_SETLKW},
    {SYS_sendto, 4, 0, 0, true},  // without an address it is as a write
};

const Only* condition_of(int number) {
  for (const Only& each : conditions) {
    if (each.number == number) return &each;
  }
  return nullptr;
}

class Code {
 public:
  void load(std::size_t at) { lines_.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, word(at))); }
  void give(std::uint32_t what) { lines_.push_back(BPF_STMT(BPF_RET | BPF_K, what)); }
  /// The next lines, as many as `lines`, apply when the loaded word is `value`.
  void when(std::uint32_t value, std::uint8_t lines = 1) {
    lines_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, lines));
  }
  /// The next line applies when it is not.
  void unless(std::uint32_t value) {
    lines_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0));
  }
  std::vector<sock_filter> take() { return std::move(lines_); }

 private:
  static std::uint32_t word(std::size_t value) { return static_cast<std::uint32_t>(value); }
  std::vector<sock_filter> lines_;
};

}  // namespace

std::vector<sock_filter> make_filter(bool has_disk) {
  Code code;
  code.load(offsetof(seccomp_data, arch));
  code.unless(AUDIT_ARCH_X86_64);
  code.give(SECCOMP_RET_USER_NOTIF);  // a program of 32 bits: it is told of, and no further
  code.load(offsetof(seccomp_data, nr));
  for (const Call& call : all_calls()) {
    if (call.if_diskless && has_disk) continue;
    const Only* const only = condition_of(call.number);
    code.when(static_cast<std::uint32_t>(call.number), only ? 5 : 1);
    if (only) {
      code.load(offsetof(seccomp_data, args) + static_cast<std::size_t>(only->argument) * 8);
      code.unless(only->first);
      code.when(only->second);
    }
    code.give(only && only->except ? SECCOMP_RET_ALLOW : SECCOMP_RET_USER_NOTIF);
    if (only) code.give(only->except ? SECCOMP_RET_USER_NOTIF : SECCOMP_RET_ALLOW);
  }
  for (const Refused& call : refused) {
    code.when(static_cast<std::uint32_t>(call.number));
    code.give(SECCOMP_RET_ERRNO | static_cast<std::uint32_t>(call.error));
  }
  code.give(SECCOMP_RET_ALLOW);
  return code.take();
}

}  // namespace lockstep::programs
