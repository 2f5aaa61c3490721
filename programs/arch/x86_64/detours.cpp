// Writes the code that replaces the sites of hardware_reads.cpp.
#include "programs/arch/machine_code.hpp"
#include "programs/arch/x86_64/instruction.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs::arch {
namespace {

class Assembler {
 public:
  explicit Assembler(std::uint64_t address) : patch_{address, {}} {}

  const CodePatch& patch() const { return patch_; }
  std::uint64_t here() const { return patch_.offset + patch_.bytes.size(); }

  void add(std::initializer_list<int> bytes) {
    for (const int byte : bytes) patch_.bytes += static_cast<char>(byte);
  }
  void copy(std::string_view code) { patch_.bytes += code; }
  void add_number(std::uint64_t value, int size) {
    for (int i = 0; i < size; ++i) patch_.bytes += static_cast<char>(value >> (8 * i));
  }
  void branch(std::initializer_list<int> opcode, std::uint64_t target) {
    add(opcode);
    add_number(target - (here() + 4), 4);
  }
  void jump(std::uint64_t target) { branch({0xe9}, target); }

 private:
  CodePatch patch_;
};

/// Replaces the HardwareValue on the stack by the emulator's result, and keeps all registers.
void add_emulator_call(Assembler& code, std::uint64_t emulator) {
  code.add({0x9c, 0x50, 0x51, 0x52, 0x56, 0x57});  // push the flags, rax, rcx, rdx, rsi and rdi
  code.add({0x41, 0x50, 0x41, 0x51, 0x41, 0x52, 0x41, 0x53});  // push r8 to r11
  code.add({0x48, 0x8b, 0x7c, 0x24, 88});                      // mov rdi, [rsp + 88]
  code.add({0x48, 0xb8});                                      // mov rax, emulator
  code.add_number(emulator, 8);
  code.add({0xff, 0xd0});                                      // call rax
  code.add({0x48, 0x89, 0x44, 0x24, 88});                      // mov [rsp + 88], rax
  code.add({0x41, 0x5b, 0x41, 0x5a, 0x41, 0x59, 0x41, 0x58});  // pop r11 to r8
  code.add({0x5f, 0x5e, 0x5a, 0x59, 0x58, 0x9d, 0xc3});        // pop the others, and return
}

void add_emulated(Assembler& code, const Instruction& one) {
  const HardwareValue value = one.reads_counter() ? HardwareValue::cycles : HardwareValue::random;
  code.add({0x48, 0x8d, 0x64, 0x24, -128});   // lea rsp, [rsp - 128], to skip the red zone
  code.add({0x6a, static_cast<int>(value)});  // push value
  code.branch({0xe8}, code.patch().offset);   // call
  if (one.reads_counter()) {
    code.add({0x8b, 0x04, 0x24, 0x8b, 0x54, 0x24, 4});  // mov eax, [rsp]; mov edx, [rsp + 4]
    if (one.mnemonic == ZYDIS_MNEMONIC_RDTSCP) code.add({0xb9, 0, 0, 0, 0});  // mov ecx, 0
  } else {
    if (one.operand_width == 16) code.add({0x66});
    code.add({0x40 | one.raw.rex.W << 3 | one.raw.rex.B << 2});
    code.add({0x8b, one.raw.modrm.rm << 3 | 4, 0x24});  // mov destination, [rsp]
    code.add({0x48, 0x85, 0xe4, 0xf9});                 // test rsp, rsp; stc, which means success
  }
  code.add({0x48, 0x8d, 0xa4, 0x24, 136, 0, 0, 0});  // lea rsp, [rsp + 136]
}

void add_moved(Assembler& code, const Instruction& one, std::string_view bytes,
               std::uint64_t from) {
  if (one.is_relative_branch() && one.mnemonic == ZYDIS_MNEMONIC_JMP) {
    code.jump(one.target(from));
  } else if (one.is_relative_branch()) {
    code.branch({0x0f, 0x80 | (one.opcode & 0xf)}, one.target(from));
  } else if ((one.attributes & ZYDIS_ATTRIB_IS_RELATIVE) != 0) {
    const std::uint64_t distance =
        static_cast<std::uint64_t>(one.raw.disp.value) + from - code.here();
    code.copy(bytes.substr(0, one.raw.disp.offset));
    code.add_number(distance, 4);
    code.copy(bytes.substr(one.raw.disp.offset + 4u));
  } else {
    code.copy(bytes);
  }
}

}  // namespace

std::vector<CodePatch> detour_patches(const std::vector<CodeSite>& sites, std::uint64_t detours,
                                      std::uint64_t emulator) {
  Assembler code(detours);
  add_emulator_call(code, emulator);
  std::vector<CodePatch> patches(1);
  for (const CodeSite& site : sites) {
    Assembler entry(site.at);
    entry.jump(code.here());
    patches.push_back(entry.patch());
    std::size_t at = 0;
    while (const std::optional<Instruction> one = decode(site.code, at)) {
      if (one->reads_hardware()) {
        add_emulated(code, *one);
      } else {
        add_moved(code, *one, std::string_view(site.code).substr(at, one->length), site.at + at);
      }
      at += one->length;
    }
    code.jump(site.at + at);
  }
  patches.front() = code.patch();
  return patches;
}

}  // namespace lockstep::programs::arch
