#include "programs/kernel/symbols.hpp"

#include <elf.h>
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <vector>

#include "programs/kernel/elf_file.hpp"
#include "programs/kernel/memory_map.hpp"

namespace lockstep::programs {
namespace {

/// The function at that offset of an ELF file (elf(5)); empty if it has no symbol.
std::string function_at(const std::string& path, std::uint64_t offset) {
  std::ifstream file(path, std::ios::binary);
  const std::vector<Elf64_Ehdr> header = read_table<Elf64_Ehdr>(file, 0, 1);
  if (header.empty()) return {};
  const auto sections = read_table<Elf64_Shdr>(file, header[0].e_shoff, header[0].e_shnum);
  const auto code = std::ranges::find_if(sections, [offset](const Elf64_Shdr& section) {
    return (section.sh_flags & SHF_EXECINSTR) != 0 && offset - section.sh_offset < section.sh_size;
  });
  if (code == sections.end()) return {};
  const std::uint64_t address = code->sh_addr + offset - code->sh_offset;
  for (const Elf64_Shdr& table : sections) {
    const bool has_symbols = table.sh_type == SHT_SYMTAB || table.sh_type == SHT_DYNSYM;
    if (!has_symbols || table.sh_link >= sections.size()) continue;
    for (const Elf64_Sym& symbol :
         read_table<Elf64_Sym>(file, table.sh_offset, table.sh_size / sizeof(Elf64_Sym))) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC ||
          address - symbol.st_value >= symbol.st_size) {
        continue;
      }
      file.seekg(static_cast<std::streamoff>(sections[table.sh_link].sh_offset + symbol.st_name));
      std::string name;
      std::getline(file, name, '\0');
      return name;
    }
  }
  return {};
}

}  // namespace

std::string describe_address(int pid, std::uint64_t address) {
  for (const Mapping& mapping : memory_map(pid)) {
    if (address < mapping.begin || address >= mapping.end || !mapping.is_file()) continue;
    const std::uint64_t offset = address - mapping.begin + mapping.offset;
    std::string place =
        fmt::format("{}+{:#x}", mapping.path.substr(mapping.path.rfind('/') + 1), offset);
    const std::string function =
        function_at(fmt::format("/proc/{}/root{}", pid, mapping.path), offset);
    return function.empty() ? place : fmt::format("{} ({})", function, place);
  }
  return fmt::format("generated code at {:#x}", address);
}

std::uint64_t address_of_symbol(int pid, const std::string& name) {
  std::ifstream file(fmt::format("/proc/{}/exe", pid), std::ios::binary);
  std::ifstream vector(fmt::format("/proc/{}/auxv", pid), std::ios::binary);
  const auto header = read_table<Elf64_Ehdr>(file, 0, 1);
  const auto values = read_table<Elf64_auxv_t>(vector, 0, 64);
  const auto entry = std::ranges::find(values, std::uint64_t{AT_ENTRY}, &Elf64_auxv_t::a_type);
  if (header.empty() || entry == values.end()) return 0;
  const auto sections = read_table<Elf64_Shdr>(file, header[0].e_shoff, header[0].e_shnum);
  for (const Elf64_Shdr& table : sections) {
    if (table.sh_type != SHT_DYNSYM || table.sh_link >= sections.size()) continue;
    std::vector<char> names =
        read_table<char>(file, sections[table.sh_link].sh_offset, sections[table.sh_link].sh_size);
    names.push_back('\0');
    for (const Elf64_Sym& symbol :
         read_table<Elf64_Sym>(file, table.sh_offset, table.sh_size / sizeof(Elf64_Sym))) {
      if (symbol.st_name < names.size() && name == &names[symbol.st_name])
        return entry->a_un.a_val - header[0].e_entry + symbol.st_value;
    }
  }
  return 0;
}

}  // namespace lockstep::programs
