#pragma once
// Translates between the addresses and the symbols of a program.

#include <cstdint>
#include <string>

namespace lockstep::programs {

/// For example "main (worker+0x11a9)", or "worker+0x11a9" if the file has no symbol there.
std::string describe_address(int pid, std::uint64_t address);

/// The address of a symbol that the executable exports; 0 if it has none of this name.
std::uint64_t address_of_symbol(int pid, const std::string& name);

}  // namespace lockstep::programs
