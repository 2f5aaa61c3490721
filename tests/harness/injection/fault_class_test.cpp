#include "harness/injection/fault_class.hpp"

#include <gtest/gtest.h>

#include "backends/backend.hpp"

namespace lockstep {
namespace {

// Some locks interpret a timeout of 0 as "none", but others give up at once and never acquire.
TEST(FaultClass, NeverSetsAZeroRequestTimeout) {
  const Backend* lock = find_backend("redis-setpx");
  ASSERT_NE(lock, nullptr);
  for (const FaultClass& fault : all_fault_classes()) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      const Scenario scenario = aimed_scenario(*lock, fault, ResourcePolicy::none, seed);
      EXPECT_GT(scenario.lock_settings.duration("request_timeout"), Duration::zero())
          << fault.name << ", seed " << seed;
    }
  }
}

}  // namespace
}  // namespace lockstep
