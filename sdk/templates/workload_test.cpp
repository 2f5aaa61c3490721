// Tests that the workload my-lock finds a known bug, and reports nothing without faults.
#include <lockstep/gtest.hpp>

using lockstep::scenario;

TEST(MyLock, FindsNothingWithoutFaults) {
  EXPECT_LOCK_SAFE("redis-setpx", scenario().workload("my-lock"), 50);
}

TEST(MyLock, FindsALockThatPausesBreak) {
  EXPECT_LOCK_VIOLATION("redis-setpx", scenario().workload("my-lock").faults({"pause"}), 200);
}
