// The state that an instruction depends on.
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include "programs/arch/machine_code.hpp"
#include "programs/arch/x86_64/instruction.hpp"

namespace lockstep::programs::arch {
namespace {

bool depends_only_on_operands(const Instruction& one) {
  switch (one.meta.category) {
    case ZYDIS_CATEGORY_SYSCALL:
    case ZYDIS_CATEGORY_INTERRUPT:
    case ZYDIS_CATEGORY_SYSTEM:
    case ZYDIS_CATEGORY_RDPID:
    case ZYDIS_CATEGORY_WAITPKG:
    case ZYDIS_CATEGORY_XSAVE:
    case ZYDIS_CATEGORY_XSAVEOPT: return false;
    case ZYDIS_CATEGORY_BITBYTE:  // A bit's number in a register can reach beyond the operand.
      return one.operand_count_visible < 2 ||
             one.all_operands[0].type != ZYDIS_OPERAND_TYPE_MEMORY ||
             one.all_operands[1].type != ZYDIS_OPERAND_TYPE_REGISTER;
    default: break;
  }
  switch (one.mnemonic) {
    case ZYDIS_MNEMONIC_PUSHFQ:  // It would store the flag that makes the CPU take single steps.
    case ZYDIS_MNEMONIC_POPFQ:
    case ZYDIS_MNEMONIC_XBEGIN:
    case ZYDIS_MNEMONIC_ENTER:
    case ZYDIS_MNEMONIC_XLAT:
    case ZYDIS_MNEMONIC_CPUID: return false;
    default: return !one.reads_hardware();
  }
}

std::uint64_t value_of(ZydisRegister name, const user_regs_struct& all) {
  const std::uint64_t by_number[] = {all.rax, all.rcx, all.rdx, all.rbx, all.rsp, all.rbp,
                                     all.rsi, all.rdi, all.r8,  all.r9,  all.r10, all.r11,
                                     all.r12, all.r13, all.r14, all.r15};
  switch (name) {
    case ZYDIS_REGISTER_RIP: return all.rip;
    case ZYDIS_REGISTER_FS: return all.fs_base;
    case ZYDIS_REGISTER_GS: return all.gs_base;
    default:
      return ZydisRegisterGetClass(name) == ZYDIS_REGCLASS_GPR64
                 ? by_number[name - ZYDIS_REGISTER_RAX]
                 : 0;
  }
}

}  // namespace

std::optional<std::vector<MemoryAccess>> accesses_of(std::string_view code,
                                                     const Registers& registers) {
  const std::optional<Instruction> one = decode(code);
  if (!one || !depends_only_on_operands(*one)) return std::nullopt;
  user_regs_struct values = registers.values();
  values.rip += one->length;
  std::vector<MemoryAccess> accesses;
  if (one->mnemonic == ZYDIS_MNEMONIC_NOP) return accesses;
  for (const ZydisDecodedOperand& operand : one->operands()) {
    if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY || operand.mem.type == ZYDIS_MEMOP_TYPE_AGEN)
      continue;
    const auto& memory = operand.mem;
    const bool has_short_address = one->address_width != 64 && memory.base != ZYDIS_REGISTER_RSP;
    if (memory.type != ZYDIS_MEMOP_TYPE_MEM || has_short_address) return std::nullopt;
    MemoryAccess access{
        value_of(memory.segment, values) + value_of(memory.base, values) +
            value_of(memory.index, values) * memory.scale +
            static_cast<std::uint64_t>(memory.disp.value),
        operand.size / 8u,
        (one->attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0 || one->mnemonic == ZYDIS_MNEMONIC_XCHG};
    const bool pushes = (operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0 &&
                        memory.base == ZYDIS_REGISTER_RSP &&
                        operand.visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN;
    if (pushes) access.address -= access.size;
    accesses.push_back(access);
  }
  return accesses;
}

std::string vector_registers(int tid) {
  std::string state(16384, '\0');
  iovec buffer{state.data(), state.size()};
  if (::ptrace(PTRACE_GETREGSET, tid, long{NT_X86_XSTATE}, &buffer) != 0) {
    ::ptrace(PTRACE_GETREGSET, tid, long{NT_PRFPREG}, &buffer);
  }
  return state;
}

bool set_vector_registers(int tid, const std::string& state) {
  iovec buffer{const_cast<char*>(state.data()), state.size()};
  return ::ptrace(PTRACE_SETREGSET, tid, long{NT_X86_XSTATE}, &buffer) == 0;
}

std::size_t find_syscall_instruction(std::string_view code) {
  return code.find("\x0f\x05");
}

}  // namespace lockstep::programs::arch
