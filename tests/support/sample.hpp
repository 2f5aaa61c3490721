#pragma once
// Chooses the sample size of an expensive test: small by default, and full with `./dev test
// --long`.

#include <cstdint>
#include <cstdlib>

namespace lockstep::tests {

inline std::uint64_t sample_of(std::uint64_t usual, std::uint64_t in_long_tests) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no test changes the environment variable
  return std::getenv("LOCKSTEP_LONG_TESTS") == nullptr ? usual : in_long_tests;
}

}  // namespace lockstep::tests
