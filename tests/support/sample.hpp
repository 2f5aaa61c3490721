#pragma once
// How many runs a claim is tried on, where they cost CI more than it has: `./dev test --long`.

#include <cstdint>
#include <cstdlib>

namespace lockstep::tests {

inline std::uint64_t sample_of(std::uint64_t usual, std::uint64_t in_long_tests) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets it
  return std::getenv("LOCKSTEP_LONG_TESTS") == nullptr ? usual : in_long_tests;
}

}  // namespace lockstep::tests
