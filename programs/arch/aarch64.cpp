// arch.hpp for arm64. The encodings are those of the Arm Architecture Reference Manual, part C6.
#include <elf.h>
#include <linux/audit.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include <algorithm>

#include "programs/arch/arch.hpp"

namespace lockstep::programs::arch {
namespace {

using Instruction = std::uint32_t;

constexpr Instruction svc = 0xd4000001;  // svc #0
constexpr Instruction brk = 0xd4200000;  // brk #0

// The lowest five bits of these instructions name the destination register.
constexpr Instruction destination_bits = 0x1f;
constexpr Instruction move_zero = 0xd2800000;      // mov xN, #0
constexpr Instruction read_cntvct = 0xd53be040;    // mrs xN, cntvct_el0
constexpr Instruction read_cntvctss = 0xd53be0c0;  // mrs xN, cntvctss_el0
constexpr Instruction read_rndr = 0xd53b2400;      // mrs xN, rndr
constexpr Instruction read_rndrrs = 0xd53b2420;    // mrs xN, rndrrs

constexpr int syscall_number_register = 8;

Instruction instruction_at(std::string_view code, std::size_t offset) {
  Instruction instruction = 0;
  std::memcpy(&instruction, &code[offset], sizeof instruction);
  return instruction;
}

/// The offsets of both instructions in `code`, whatever their destination register.
std::vector<std::size_t> find_either(std::string_view code, Instruction one, Instruction other) {
  std::vector<std::size_t> offsets;
  for (std::size_t at = 0; at + sizeof(Instruction) <= code.size(); at += sizeof(Instruction)) {
    const Instruction operation = instruction_at(code, at) & ~destination_bits;
    if (operation == one || operation == other) offsets.push_back(at);
  }
  return offsets;
}

}  // namespace

Result<void> check_support() {
  return {};
}

std::uint32_t audit_architecture() {
  return AUDIT_ARCH_AARCH64;
}

int clone_child_tid_argument() {
  return 4;
}

std::optional<Registers> Registers::read(int tid) {
  Registers registers;
  iovec buffer{&registers.values_, sizeof registers.values_};
  if (::ptrace(PTRACE_GETREGSET, tid, long{NT_PRSTATUS}, &buffer) != 0) return std::nullopt;
  // Linux clears the syscall number before a signal stop, and rewinds a call that must restart
  // (do_signal in arch/arm64/kernel/signal.c). So only an adjacent svc reveals a syscall.
  const auto code = static_cast<std::uint64_t>(
      ::ptrace(PTRACE_PEEKTEXT, tid, registers.values_.pc - sizeof(Instruction), nullptr));
  registers.is_in_syscall_ = static_cast<Instruction>(code) == svc || code >> 32 == svc;
  return registers;
}

bool Registers::write(int tid) const {
  user_regs_struct values = values_;
  iovec buffer{&values, sizeof values};
  return ::ptrace(PTRACE_SETREGSET, tid, long{NT_PRSTATUS}, &buffer) == 0;
}

std::uint64_t Registers::instruction_pointer() const {
  return values_.pc;
}

std::uint64_t Registers::stack_pointer() const {
  return values_.sp;
}

std::int64_t Registers::syscall_result() const {
  return static_cast<std::int64_t>(values_.regs[0]);
}

Registers Registers::with_syscall(long number, const SyscallArguments& arguments) const {
  Registers call = *this;
  std::ranges::copy(arguments, call.values_.regs);
  call.values_.regs[syscall_number_register] = static_cast<std::uint64_t>(number);
  return call;
}

Registers Registers::at(std::uint64_t instruction) const {
  Registers moved = *this;
  moved.values_.pc = instruction;
  return moved;
}

Registers Registers::rewound_to_syscall(const seccomp_data& syscall) const {
  Registers call = *this;
  call.values_.pc -= sizeof svc;
  call.values_.regs[0] = syscall.args[0];  // The result has replaced the first argument.
  return call;
}

std::uint64_t with_syscall_and_breakpoint(std::uint64_t /*code*/) {
  return std::uint64_t{brk} << 32 | svc;
}

std::vector<CodePatch> cycle_counter_patches(std::string_view code) {
  std::vector<CodePatch> patches;
  for (const std::size_t at : find_either(code, read_cntvct, read_cntvctss)) {
    const Instruction replacement = move_zero | (instruction_at(code, at) & destination_bits);
    patches.push_back({at, {reinterpret_cast<const char*>(&replacement), sizeof replacement}});
  }
  return patches;
}

std::string_view find_nondeterministic_instruction(std::string_view code) {
  if (!find_either(code, read_cntvct, read_cntvctss).empty()) {
    return "cntvct_el0, the CPU's cycle counter";
  }
  if (!find_either(code, read_rndr, read_rndrrs).empty()) {
    return "rndr or rndrrs, which read the CPU's random number generator";
  }
  return {};
}

}  // namespace lockstep::programs::arch
