#include "programs/sandbox/seccomp_filter.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <utility>

#include "programs/arch/arch.hpp"
#include "programs/arch/syscalls.hpp"
#include "programs/copies/call_effects.hpp"
#include "programs/sandbox/launch.hpp"
#include "programs/sandbox/refusals.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {
namespace {

struct FixedAnswer {
  int number;
  int error;
};
/// No program fails because of these, so Lockstep need not see them.
constexpr FixedAnswer fixed_answers[] = {
    {SYS_rseq, ENOSYS},          // It reveals a thread's CPU. glibc tries it for every thread.
    {SYS_sched_setaffinity, 0},  // Succeeds without effect: a node has one CPU.
};

/// Some calls are intercepted only if the bits `mask` of one argument have one of `values`.
struct Condition {
  int number;
  int argument;
  std::uint32_t mask;
  std::vector<std::uint32_t> values;
};

const Condition* condition_of(int number) {
  static const std::vector<Condition> conditions = {
      {SYS_fcntl, 1, ~0u, {F_GETLK, F_SETLK, F_SETLKW, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW}},
      {SYS_ioctl, 1, ~0xffu, {SIOCGIFNAME & ~0xffu}},
      // Lockstep itself maps the time page with MAP_FIXED_NOREPLACE (exec.cpp).
      {SYS_mmap, 3, MAP_SHARED | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, {MAP_SHARED}},
      {SYS_rt_sigprocmask, 0, ~0u, {SIG_SETMASK}},
      {SYS_sendmmsg, 3, launch_message_flag, {0}},
  };
  const auto found = std::ranges::find(conditions, number, &Condition::number);
  return found == conditions.end() ? nullptr : &*found;
}

class FilterBuilder {
 public:
  void load(std::size_t at) {
    instructions_.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, word(at)));
  }
  void return_action(std::uint32_t what) {
    instructions_.push_back(BPF_STMT(BPF_RET | BPF_K, what));
  }
  /// The next `count` instructions run only if the loaded word is `value`.
  void when(std::uint32_t value, std::uint8_t count = 1) {
    instructions_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, count));
  }
  /// The next instruction runs only if the loaded word is not `value`.
  void unless(std::uint32_t value) {
    instructions_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0));
  }
  /// The next instruction runs only if the loaded word is greater than `value`.
  void when_above(std::uint32_t value) {
    instructions_.push_back(BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, value, 0, 1));
  }
  void keep_bits(std::uint32_t mask) {
    instructions_.push_back(BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask));
  }
  std::vector<sock_filter> take() { return std::move(instructions_); }

 private:
  static std::uint32_t word(std::size_t value) { return static_cast<std::uint32_t>(value); }
  std::vector<sock_filter> instructions_;
};

/// kernel/hardware_emulation.hpp patches libraries. The syscall's number must be loaded.
void intercept_mapping_of_code(FilterBuilder& code) {
  constexpr std::size_t protection = offsetof(seccomp_data, args) + 16;
  constexpr std::size_t flags = protection + 8;
  code.when(SYS_mmap, 8);
  code.load(protection);
  code.keep_bits(PROT_EXEC);
  code.when(PROT_EXEC, 4);
  code.load(flags);
  code.keep_bits(MAP_ANONYMOUS | MAP_FIXED_NOREPLACE);
  code.when(0);
  code.return_action(SECCOMP_RET_USER_NOTIF);
  code.load(offsetof(seccomp_data, nr));
}

constexpr std::uint8_t instructions_to_report = 3;

/// Ends the filter for a call that the Kernel does not handle.
void finish_direct_call(FilterBuilder& code, bool reports) {
  if (reports) {
    code.load(offsetof(seccomp_data, args[4]) + sizeof injected_call_mark);
    code.unless(injected_call_mark);
    code.return_action(SECCOMP_RET_USER_NOTIF);
  }
  code.return_action(SECCOMP_RET_ALLOW);
}

}  // namespace

std::vector<sock_filter> make_seccomp_filter(bool is_container, bool reports_all) {
  FilterBuilder code;
  code.load(offsetof(seccomp_data, arch));
  code.unless(arch::audit_architecture());
  code.return_action(
      SECCOMP_RET_USER_NOTIF);  // The Kernel reports a 32-bit program as unsupported.
  code.load(offsetof(seccomp_data, nr));
  code.when_above(last_known_call);
  code.return_action(SECCOMP_RET_USER_NOTIF);
  intercept_mapping_of_code(code);
  for (const Syscall& call : all_syscalls()) {
    if (!arch::has_syscall(call.number) || (call.only_in_containers && !is_container)) continue;
    const Condition* const only = condition_of(call.number);
    if (only == nullptr) {
      code.when(static_cast<std::uint32_t>(call.number));
      code.return_action(SECCOMP_RET_USER_NOTIF);
      continue;
    }
    const bool reports = reports_all && call.number != SYS_sendmmsg;
    const std::size_t length = 3 + 2 * only->values.size() + (reports ? instructions_to_report : 0);
    code.when(static_cast<std::uint32_t>(call.number), static_cast<std::uint8_t>(length));
    code.load(offsetof(seccomp_data, args) + static_cast<std::size_t>(only->argument) * 8);
    code.keep_bits(only->mask);
    for (const std::uint32_t value : only->values) {
      code.when(value);
      code.return_action(SECCOMP_RET_USER_NOTIF);
    }
    finish_direct_call(code, reports);
  }
  for (const Refusal& call : all_refusals()) {
    code.when(static_cast<std::uint32_t>(call.number));
    code.return_action(SECCOMP_RET_USER_NOTIF);
  }
  for (const FixedAnswer& call : fixed_answers) {
    code.when(static_cast<std::uint32_t>(call.number));
    code.return_action(SECCOMP_RET_ERRNO | static_cast<std::uint32_t>(call.error));
  }
  for (const int number : reports_all ? calls_without_effect() : std::span<const int>()) {
    code.when(static_cast<std::uint32_t>(number));
    code.return_action(SECCOMP_RET_ALLOW);
  }
  finish_direct_call(code, reports_all);
  return code.take();
}

bool is_intercepted(const seccomp_data& call, bool is_container) {
  const bool maps_code = call.nr == SYS_mmap && (call.args[2] & PROT_EXEC) != 0 &&
                         (call.args[3] & (MAP_ANONYMOUS | MAP_FIXED_NOREPLACE)) == 0;
  if (call.arch != arch::audit_architecture() || maps_code) return true;
  const Syscall* const known = find_syscall(call.nr);
  if (known == nullptr) return find_refusal(call.nr).has_value();
  if (known->only_in_containers && !is_container) return false;
  const Condition* const only = condition_of(call.nr);
  return only == nullptr ||
         std::ranges::count(only->values, call.args[only->argument] & only->mask) > 0;
}

}  // namespace lockstep::programs
