// Finds rdtsc, rdtscp, rdrand and rdseed in machine code. Their bytes also occur inside other
// instructions and in tables between functions, where a patch would corrupt the program. So a
// doubtful site is left alone, which at worst makes two runs differ.
#include <algorithm>
#include <cstring>
#include <map>

#include "programs/arch/machine_code.hpp"
#include "programs/arch/x86_64/instruction.hpp"

namespace lockstep::programs::arch {
namespace {

using Listing = std::map<std::size_t, Instruction>;

constexpr std::size_t longest_instruction = 15;
constexpr std::size_t size_of_jump = 5;
/// About one in seven instructions that are decoded from random bytes is invalid or unusual.
constexpr std::size_t convincing_length = 320;

/// Whether compilers emit the instruction in ordinary programs.
bool is_usual(const Instruction& one) {
  if (one.mnemonic == ZYDIS_MNEMONIC_HLT || one.mnemonic == ZYDIS_MNEMONIC_INT3 ||
      one.reads_hardware())
    return true;
  switch (one.meta.category) {
    case ZYDIS_CATEGORY_IO:
    case ZYDIS_CATEGORY_IOSTRINGOP:
    case ZYDIS_CATEGORY_INTERRUPT:
    case ZYDIS_CATEGORY_SYSTEM: return false;
    default: break;
  }
  const bool is_zeros = one.mnemonic == ZYDIS_MNEMONIC_ADD && one.opcode == 0 && one.length == 2 &&
                        one.raw.modrm.mod == 0 && one.raw.modrm.rm == 0;
  return !is_zeros && (one.attributes & ZYDIS_ATTRIB_IS_PRIVILEGED) == 0 &&
         one.meta.branch_type != ZYDIS_BRANCH_TYPE_FAR;
}

/// The unbroken run of usual instructions around a position, if it is long enough to be code.
/// Decoding from a wrong offset falls into step with the real instructions after a few of them.
Listing code_around(std::string_view code, std::size_t position) {
  Listing listing;
  const std::size_t first = position - std::min(position, convincing_length + 64);
  std::size_t at = first;
  while (at < std::min(position + convincing_length, code.size())) {
    const std::optional<Instruction> one = decode(code, at);
    if (one && is_usual(*one)) {
      if (at <= position && position < at + one->length && !one->reads_hardware()) return {};
      listing.emplace(at, *one);
      at += one->length;
    } else if (at > position) {
      break;
    } else {
      listing.clear();
      ++at;
    }
  }
  if (listing.empty()) return {};
  const std::size_t begin = listing.begin()->first;
  const bool is_in_step = begin == 0 || begin + longest_instruction <= position;
  return is_in_step && at - begin >= std::min(convincing_length, code.size()) ? listing : Listing();
}

template <class Visit>
void for_each_byte(std::string_view code, char byte, Visit visit) {
  for (std::size_t at = code.find(byte); at != std::string_view::npos;
       at = code.find(byte, at + 1)) {
    if (at + 2 < code.size()) visit(at, static_cast<std::uint8_t>(code[at + 1]));
  }
}

/// Marks wherever a long jump might lead. Bytes that only look like one do no harm.
std::vector<bool> targets_of_long_jumps(std::string_view code) {
  std::vector<bool> is_target(code.size());
  const auto mark = [&](std::size_t end) {
    std::int32_t distance = 0;
    if (end <= code.size()) std::memcpy(&distance, &code[end - 4], sizeof distance);
    const std::size_t target = end + static_cast<std::size_t>(distance);
    if (target < code.size()) is_target[target] = true;
  };
  for_each_byte(code, '\xe9', [&](std::size_t at, std::uint8_t) { mark(at + 5); });
  for_each_byte(code, '\x0f', [&](std::size_t at, std::uint8_t next) {
    if ((next & 0xf0) == 0x80) mark(at + 6);
  });
  return is_target;
}

/// A call stays, because an unwinder must know its return address. `loop` has no long form.
bool can_move(const Instruction& one) {
  const bool is_plain_jump =
      one.mnemonic == ZYDIS_MNEMONIC_JMP || (one.opcode >= 0x70 && one.opcode < 0x90);
  return one.meta.category != ZYDIS_CATEGORY_CALL && one.meta.category != ZYDIS_CATEGORY_SYSCALL &&
         (!one.is_relative_branch() || is_plain_jump);
}

bool is_padding(const Instruction& one) {
  return one.mnemonic == ZYDIS_MNEMONIC_NOP || one.mnemonic == ZYDIS_MNEMONIC_INT3;
}

/// The end of a site that starts with `first` and includes `position`; 0 if there is none. Nothing
/// may enter a site in its middle, as a caller of the next function would.
std::size_t end_of_site(const Listing& listing, Listing::const_iterator first, std::size_t position,
                        const std::vector<bool>& is_target) {
  bool has_left = false;
  for (auto each = first; each != listing.end(); ++each) {
    const auto& [at, one] = *each;
    if (!can_move(one) || (each != first && is_target[at]) || (has_left && !is_padding(one))) break;
    const std::size_t end = at + one.length;
    if (end > position && end - first->first >= size_of_jump) return end;
    has_left |= one.meta.category == ZYDIS_CATEGORY_RET || one.mnemonic == ZYDIS_MNEMONIC_JMP ||
                one.mnemonic == ZYDIS_MNEMONIC_UD2 || (end <= position && is_padding(one));
  }
  return 0;
}

}  // namespace

std::vector<CodeSite> find_hardware_reads(std::string_view code) {
  std::vector<CodeSite> sites;
  std::vector<bool> is_target;
  std::size_t free_from = 0;
  for_each_byte(code, '\x0f', [&](std::size_t position, std::uint8_t second) {
    const auto third = static_cast<std::uint8_t>(code[position + 2]);
    const bool has_opcode =
        second == 0x31 || (second == 0x01 && third == 0xf9) || (second == 0xc7 && third >= 0xf0);
    if (!has_opcode || position < free_from) return;
    const Listing listing = code_around(code, position);
    if (listing.empty()) return;
    if (is_target.empty()) is_target = targets_of_long_jumps(code);
    for (const auto& [at, one] : listing) {
      if (one.is_relative_branch() && one.target(at) < code.size())
        is_target[one.target(at)] = true;
    }
    for (auto first = listing.upper_bound(position); first != listing.begin();) {
      const std::size_t begin = (--first)->first;
      if (begin < free_from || begin + longest_instruction < position) return;
      const std::size_t end = end_of_site(listing, first, position, is_target);
      if (end == 0) continue;
      sites.push_back({begin, std::string(code.substr(begin, end - begin))});
      free_from = end;
      return;
    }
  });
  return sites;
}

}  // namespace lockstep::programs::arch
