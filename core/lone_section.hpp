#pragma once
// Section numbers for the resource accesses that a real program makes without holding a lock.

#include <cstdint>

namespace lockstep {

/// Critical sections are numbered from 1. Each access outside of them gets its own section number,
/// starting at this value.
constexpr std::uint64_t first_lone_section = (std::uint64_t{1} << 63) + 1;

}  // namespace lockstep
