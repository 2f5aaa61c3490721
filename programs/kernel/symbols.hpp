#pragma once
// Names the code at an address of a program, for error messages.

#include <cstdint>
#include <string>

namespace lockstep::programs {

/// For example "main (worker+0x11a9)", or "worker+0x11a9" if the file has no symbol there.
std::string describe_address(int pid, std::uint64_t address);

}  // namespace lockstep::programs
