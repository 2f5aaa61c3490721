// arch.hpp for x86-64.
#include <linux/audit.h>
#include <sys/ptrace.h>

#include "programs/arch/arch.hpp"

namespace lockstep::programs::arch {
namespace {

using namespace std::string_view_literals;

/// This value of orig_rax keeps Linux from restarting a syscall when the thread resumes.
constexpr std::uint64_t no_syscall = ~0ull;

constexpr std::string_view rdtsc = "\x0f\x31"sv;
constexpr std::string_view rdtscp = "\x0f\x01\xf9"sv;
constexpr std::string_view rdrand_or_rdseed = "\x0f\xc7"sv;
/// `shl $32, %rdx`, which follows rdtsc and rdtscp because they leave the high half in edx.
constexpr std::string_view shift_high_half = "\x48\xc1\xe2\x20"sv;

/// Whether the instruction at `at` is `shift_high_half`, or a short jump to it.
bool leads_to_shift(std::string_view code, std::size_t at) {
  if (at + 2 <= code.size() && code[at] == '\xeb') {
    at += static_cast<std::size_t>(2 + static_cast<std::int8_t>(code[at + 1]));
  }
  return at < code.size() && code.substr(at).starts_with(shift_high_half);
}

/// Whether `code` contains `instruction`, and `is_used` accepts the bytes after it. The
/// instructions are so short that they also occur by chance, but not with code that uses the
/// result.
bool has_instruction(std::string_view code, std::string_view instruction,
                     bool (*is_used)(std::string_view next)) {
  constexpr std::size_t window = 16;
  for (std::size_t at = 0; (at = code.find(instruction, at)) != std::string_view::npos;) {
    at += instruction.size();
    if (is_used(code.substr(at, window))) return true;
  }
  return false;
}

bool combines_counter_halves(std::string_view next) {
  return next.find(shift_high_half) != std::string_view::npos;
}

/// rdrand and rdseed name a register in their next byte, and report success in the carry flag.
bool checks_random_result(std::string_view next) {
  if (next.size() < 2 || static_cast<unsigned char>(next[0]) < 0xf0) return false;
  const bool jumps = next[1] == '\x72' || next[1] == '\x73';
  return jumps || next.find("\x0f\x92"sv) != std::string_view::npos ||
         next.find("\x0f\x42"sv) != std::string_view::npos;
}

}  // namespace

Result<void> check_support() {
  return {};
}

std::uint32_t audit_architecture() {
  return AUDIT_ARCH_X86_64;
}

int clone_child_tid_argument() {
  return 3;
}

std::optional<Registers> Registers::read(int tid) {
  Registers registers;
  if (::ptrace(PTRACE_GETREGS, tid, nullptr, &registers.values_) != 0) return std::nullopt;
  registers.is_in_syscall_ = static_cast<std::int64_t>(registers.values_.orig_rax) >= 0;
  return registers;
}

bool Registers::write(int tid) const {
  return ::ptrace(PTRACE_SETREGS, tid, nullptr, &values_) == 0;
}

std::uint64_t Registers::instruction_pointer() const {
  return values_.rip;
}

std::uint64_t Registers::stack_pointer() const {
  return values_.rsp;
}

std::int64_t Registers::syscall_result() const {
  return static_cast<std::int64_t>(values_.rax);
}

Registers Registers::with_syscall(long number, const SyscallArguments& arguments) const {
  Registers call = *this;
  call.values_.rax = static_cast<std::uint64_t>(number);
  call.values_.orig_rax = no_syscall;
  call.values_.rdi = arguments[0];
  call.values_.rsi = arguments[1];
  call.values_.rdx = arguments[2];
  call.values_.r10 = arguments[3];
  call.values_.r8 = arguments[4];
  call.values_.r9 = arguments[5];
  return call;
}

Registers Registers::at(std::uint64_t instruction) const {
  Registers moved = *this;
  moved.values_.rip = instruction;
  return moved;
}

Registers Registers::rewound_to_syscall(const seccomp_data& syscall) const {
  constexpr int syscall_instruction_size = 2;
  Registers call = *this;
  call.values_.rip -= syscall_instruction_size;
  call.values_.rax = static_cast<std::uint64_t>(syscall.nr);
  call.values_.orig_rax = no_syscall;
  return call;
}

std::uint64_t with_syscall_and_breakpoint(std::uint64_t code) {
  constexpr std::uint64_t syscall_and_int3 = 0xcc050f;
  return (code & ~0xffffffull) | syscall_and_int3;
}

std::vector<CodePatch> cycle_counter_patches(std::string_view code) {
  constexpr std::string_view clear_eax_and_nop = "\x31\xc0\x90"sv;
  std::vector<CodePatch> patches;
  for (const std::string_view read : {rdtsc, rdtscp}) {
    for (std::size_t at = 0; (at = code.find(read, at)) != std::string_view::npos; ++at) {
      if (!leads_to_shift(code, at + read.size())) continue;
      patches.push_back({at, std::string(clear_eax_and_nop.substr(0, read.size()))});
    }
  }
  return patches;
}

std::string_view find_nondeterministic_instruction(std::string_view code) {
  if (has_instruction(code, rdtsc, combines_counter_halves) ||
      has_instruction(code, rdtscp, combines_counter_halves)) {
    return "rdtsc, which reads the CPU's cycle counter";
  }
  if (has_instruction(code, rdrand_or_rdseed, checks_random_result)) {
    return "rdrand or rdseed, which read the CPU's random number generator";
  }
  return {};
}

}  // namespace lockstep::programs::arch
