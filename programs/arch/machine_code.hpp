#pragma once
// What needs a decoder of machine code. Only x86-64 has one, and other CPUs use no_decoder.cpp.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/arch/arch.hpp"

namespace lockstep::programs::arch {

struct MemoryAccess {
  std::uint64_t address = 0;
  std::size_t size = 0;
  bool is_atomic = false;  // It reads and writes at once, as taking a mutex does.
};

/// The memory that the first instruction of `code` will use. There is no result if that is unknown,
/// or if the instruction depends on more than registers and memory, as a syscall does.
std::optional<std::vector<MemoryAccess>> accesses_of(std::string_view code,
                                                     const Registers& registers);

/// The vector and floating-point registers of a thread that is stopped under ptrace.
std::string vector_registers(int tid);
bool set_vector_registers(int tid, const std::string& state);

/// The offset of bytes in `code` that make a syscall.
std::size_t find_syscall_instruction(std::string_view code);

/// Whole instructions that are long enough to be replaced by a jump.
struct CodeSite {
  std::uint64_t at = 0;
  std::string code;
};

/// The sites in a section of code that read the cycle counter or a hardware random number.
std::vector<CodeSite> find_hardware_reads(std::string_view code);

/// A detour is at most this far from its site.
constexpr std::uint64_t detour_reach = std::uint64_t{1} << 30;

/// Makes the sites call `emulator` (vdso/main.cpp) instead of reading the hardware. The first patch
/// is the new code at `detours`, and the others jump to it. All positions are addresses.
std::vector<CodePatch> detour_patches(const std::vector<CodeSite>& sites, std::uint64_t detours,
                                      std::uint64_t emulator);

/// A loop that waits in an intercepted call, and then makes the call in the Mailbox. The numbers
/// are offsets in it.
struct StandInCode {
  std::string_view bytes;  // Without any, programs are not copied.
  std::size_t after_wait = 0;
  std::size_t signal_handler = 0;
  std::size_t signal_return = 0;
};
StandInCode stand_in_code();

}  // namespace lockstep::programs::arch
