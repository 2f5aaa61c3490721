#pragma once
// Reads the tables of an ELF file (elf(5)).

#include <cstdint>
#include <fstream>
#include <vector>

namespace lockstep::programs {

/// Stops early if the file is shorter than its headers claim.
template <class Entry>
std::vector<Entry> read_table(std::ifstream& file, std::uint64_t offset, std::uint64_t count) {
  std::vector<Entry> table;
  file.clear();
  file.seekg(static_cast<std::streamoff>(offset));
  for (Entry entry{}; count-- > 0 && file.read(reinterpret_cast<char*>(&entry), sizeof entry);) {
    table.push_back(entry);
  }
  return table;
}

}  // namespace lockstep::programs
