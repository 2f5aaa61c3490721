#pragma once
// How the record numbers the accesses that a real program makes outside of any hold.

#include <cstdint>

namespace lockstep {

/// Holds are numbered from 1. Each access outside of them gets a section of its own, from here on.
constexpr std::uint64_t first_lone_section = (std::uint64_t{1} << 63) + 1;

}  // namespace lockstep
