// arch.hpp for architectures without a port. check_support fails, and the other definitions only
// let the rest of programs/ link.
#include "programs/arch/arch.hpp"

namespace lockstep::programs::arch {

Result<void> check_support() {
  return fail(ErrorCode::unsupported,
              "Lockstep runs real programs only on x86-64 and arm64, and this machine has another "
              "CPU architecture. Built-in locks and `lockstep check` work here");
}

// NOLINTBEGIN(readability-convert-member-functions-to-static)
// clang-format off
std::uint32_t audit_architecture() { return 0; }
int clone_child_tid_argument() { return 0; }
std::optional<Registers> Registers::read(int) { return std::nullopt; }
bool Registers::write(int) const { return false; }
std::uint64_t Registers::instruction_pointer() const { return 0; }
std::uint64_t Registers::stack_pointer() const { return 0; }
std::int64_t Registers::syscall_result() const { return 0; }
Registers Registers::with_syscall(long, const SyscallArguments&) const { return *this; }
Registers Registers::at(std::uint64_t) const { return *this; }
Registers Registers::rewound_to_syscall(const seccomp_data&) const { return *this; }
std::uint64_t with_syscall_and_breakpoint(std::uint64_t code) { return code; }
std::string_view vdso_file() { return {}; }
std::vector<CodePatch> cycle_counter_patches(std::string_view) { return {}; }
std::string_view find_nondeterministic_instruction(std::string_view) { return {}; }
// clang-format on
// NOLINTEND(readability-convert-member-functions-to-static)

}  // namespace lockstep::programs::arch
