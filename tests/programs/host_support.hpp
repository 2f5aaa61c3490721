#pragma once
// Skips a test if this machine does not allow what real programs need. CI sets
// LOCKSTEP_REQUIRE_PROGRAMS=1 to fail instead, so that it cannot pass without running these tests.

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <string_view>

#include "programs/program.hpp"

namespace lockstep::programs {

/// Marks the current test as skipped or failed. The caller must return afterward.
inline void skip_unless_required(const std::string& reason) {
  const char* value = std::getenv("LOCKSTEP_REQUIRE_PROGRAMS");
  const std::string_view required = value == nullptr ? "" : value;
  if (required.empty() || required == "0") GTEST_SKIP() << reason;
  FAIL() << "LOCKSTEP_REQUIRE_PROGRAMS is set, but " << reason;
}

}  // namespace lockstep::programs

#define LOCKSTEP_NEEDS_PROGRAMS()                                                        \
  if (const auto possible = ::lockstep::programs::check_host_support(); !possible) {     \
    return ::lockstep::programs::skip_unless_required("real programs can't run here: " + \
                                                      possible.error().text);            \
  }                                                                                      \
  static_assert(true)

/// Skips a test whose programs write files, if nodes get no private file system here.
#define LOCKSTEP_NEEDS_A_DISK()                                                 \
  if (const std::string missing = ::lockstep::programs::missing_host_feature(); \
      !missing.empty()) {                                                       \
    return ::lockstep::programs::skip_unless_required(                          \
        "real programs have no disk of their own here: " + missing);            \
  }                                                                             \
  static_assert(true)
