#pragma once
// Chooses the sample size of an expensive test: small by default, and full with `./dev test
// --long`.

#include <cstdint>
#include <cstdlib>
#include <vector>

namespace lockstep::tests {

inline bool is_long() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no test changes the environment variable
  return std::getenv("LOCKSTEP_LONG_TESTS") != nullptr;
}

inline std::uint64_t sample_of(std::uint64_t usual, std::uint64_t in_long_tests) {
  return is_long() ? in_long_tests : usual;
}

/// The first `usual` values of a test's parameter, or all of them in the long tests.
template <class Value>
std::vector<Value> first_of(std::uint64_t usual, std::vector<Value> values) {
  while (values.size() > sample_of(usual, values.size())) values.pop_back();
  return values;
}

}  // namespace lockstep::tests
