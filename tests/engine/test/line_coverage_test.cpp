#include "engine/test/line_coverage.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(LineCoverage, ListsTheLinesThatNoNodeRanAsRanges) {
  LineCoverage coverage;
  coverage.add_log(
      "0.1 lockstep-code 1,2,4,7,8,9 /my project/lock.py\n"
      "0.1 lockstep-ran 1 /my project/lock.py\n"
      "0.2 an ordinary line\n");
  coverage.add_log("0.3 lockstep-ran 8 /my project/lock.py\n");
  EXPECT_TRUE(coverage.is_open());
  EXPECT_EQ(coverage.fact(2, "/my project").text, "lock.py:2-7, 9 (measured in 2 runs)");
}

TEST(LineCoverage, SaysThatEveryLineRanOnlyIfItHasSeenAFile) {
  LineCoverage coverage;
  EXPECT_EQ(coverage.fact(1, "/app").text, "");
  coverage.add_log("0.1 lockstep-code 1 /app/lock.js\n0.1 lockstep-ran 1 /app/lock.js\n");
  EXPECT_FALSE(coverage.is_open());
  EXPECT_EQ(coverage.fact(1, "/app").text, "every line of lock.js ran");
}

}  // namespace
}  // namespace lockstep
