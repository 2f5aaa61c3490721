// machine_code.hpp for CPUs without a decoder. Their programs get UNKNOWN if a thread spins, or if
// the hardware makes two runs differ.
#include "programs/arch/machine_code.hpp"

namespace lockstep::programs::arch {

std::optional<std::vector<MemoryAccess>> accesses_of(std::string_view, const Registers&) {
  return std::nullopt;
}

std::string vector_registers(int) {
  return {};
}

std::size_t find_syscall_instruction(std::string_view) {
  return std::string_view::npos;
}

std::vector<CodeSite> find_hardware_reads(std::string_view) {
  return {};
}

std::vector<CodePatch> detour_patches(const std::vector<CodeSite>&, std::uint64_t, std::uint64_t) {
  return {};
}

bool set_vector_registers(int, const std::string&) {
  return false;
}

StandInCode stand_in_code() {
  return {};
}

}  // namespace lockstep::programs::arch
