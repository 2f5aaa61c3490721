#pragma once
// Everything about real programs that depends on the CPU architecture, apart from syscalls.hpp.
// CMake compiles <processor>.cpp of this directory if it exists, and unsupported.cpp otherwise.
// programs/arch/README.md lists the steps of a port.

#include <linux/seccomp.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace lockstep::programs::arch {

/// Fails if Lockstep cannot run real programs on this architecture. No program starts then, so the
/// other functions are never used.
Result<void> check_support();

/// The value of seccomp_data::arch in a syscall of a native 64-bit program.
std::uint32_t audit_architecture();

/// The index of the `child_tid` argument of clone(2).
int clone_child_tid_argument();

using SyscallArguments = std::array<std::uint64_t, 6>;

/// The registers of a thread that is stopped under ptrace.
class Registers {
 public:
  static std::optional<Registers> read(int tid);
  bool write(int tid) const;
  const user_regs_struct& values() const { return values_; }

  std::uint64_t instruction_pointer() const;
  std::uint64_t stack_pointer() const;
  bool is_in_syscall() const { return is_in_syscall_; }
  /// The return value of the syscall that has just finished, or its negated errno.
  std::int64_t syscall_result() const;

  /// The registers with which a syscall instruction at the instruction pointer makes this call.
  Registers with_syscall(long number, const SyscallArguments& arguments) const;
  Registers at(std::uint64_t instruction) const;
  /// The registers that repeat `syscall`, which the thread has just returned from.
  Registers rewound_to_syscall(const seccomp_data& syscall) const;

  bool operator==(const Registers& other) const {
    return std::memcmp(&values_, &other.values_, sizeof values_) == 0;
  }
  bool operator<(const Registers& other) const {
    return std::memcmp(&values_, &other.values_, sizeof values_) < 0;
  }

 private:
  user_regs_struct values_{};
  bool is_in_syscall_ = false;
};

/// Replaces the first bytes of a word of machine code by a syscall instruction and a breakpoint.
std::uint64_t with_syscall_and_breakpoint(std::uint64_t code);

/// The ELF file that cmake/LockstepVdso.cmake builds from programs/vdso/.
std::string_view vdso_file();

struct CodePatch {
  std::size_t offset = 0;
  std::string bytes;
};

/// The patches that remove reads of the cycle counter from machine code.
std::vector<CodePatch> cycle_counter_patches(std::string_view code);

/// Describes an instruction in the machine code whose result differs between runs; empty if there
/// is none. This is a heuristic, which only explains a difference that has already been found.
std::string_view find_nondeterministic_instruction(std::string_view code);

}  // namespace lockstep::programs::arch
