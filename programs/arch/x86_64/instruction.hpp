#pragma once
// One x86-64 instruction, decoded by Zydis.

#include <Zydis/Zydis.h>

#include <array>
#include <optional>
#include <span>
#include <string_view>

namespace lockstep::programs::arch {

struct Instruction : ZydisDecodedInstruction {
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> all_operands;

  std::span<const ZydisDecodedOperand> operands() const {
    return {all_operands.data(), operand_count};
  }
  bool reads_counter() const {
    return mnemonic == ZYDIS_MNEMONIC_RDTSC || mnemonic == ZYDIS_MNEMONIC_RDTSCP;
  }
  bool reads_hardware() const {
    return reads_counter() || mnemonic == ZYDIS_MNEMONIC_RDRAND ||
           mnemonic == ZYDIS_MNEMONIC_RDSEED;
  }
  bool is_relative_branch() const { return raw.imm[0].is_relative != 0; }
  /// The target of such a branch, if the instruction is at that position.
  std::uint64_t target(std::uint64_t at) const { return at + length + raw.imm[0].value.u; }
};

inline std::optional<Instruction> decode(std::string_view code, std::size_t at = 0) {
  if (at >= code.size()) return std::nullopt;
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  Instruction one{};
  const ZyanStatus status =
      ZydisDecoderDecodeFull(&decoder, &code[at], code.size() - at, &one, one.all_operands.data());
  return ZYAN_SUCCESS(status) ? std::optional(one) : std::nullopt;
}

}  // namespace lockstep::programs::arch
