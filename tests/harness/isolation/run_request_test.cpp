#include "harness/isolation/run_request.hpp"

#include <gtest/gtest.h>

#include "harness/draw.hpp"

namespace lockstep {
namespace {

DrawOptions everything() {
  DrawOptions options;
  options.base.lock = "redis-setpx";
  for (const FaultKind& kind : all_fault_kinds()) options.faults.emplace_back(kind.name);
  return options;
}

TEST(AskedRun, ArrivesAsItWasSent) {
  const DrawOptions options = everything();
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const Scenario scenario = draw(options, seed);
    RunOptions asked;
    asked.judge = seed % 2 == 0;
    asked.property = seed % 3 == 0 ? "belief-exclusion" : "";
    asked.event_limit = seed;
    if (seed % 5 == 0) asked.reseed = Reseed{WorldTime{} + 3s, seed};
    AskedRun arrived;
    ASSERT_TRUE(unpack(packed(scenario, asked), arrived));
    EXPECT_EQ(arrived.scenario, scenario);
    EXPECT_EQ(arrived.options.judge, asked.judge);
    EXPECT_EQ(arrived.options.property, asked.property);
    EXPECT_EQ(arrived.options.event_limit, asked.event_limit);
    ASSERT_EQ(arrived.options.reseed.has_value(), asked.reseed.has_value());
    if (!asked.reseed || !arrived.options.reseed) continue;
    EXPECT_EQ(arrived.options.reseed->at, asked.reseed->at);
    EXPECT_EQ(arrived.options.reseed->seed, asked.reseed->seed);
  }
}

TEST(AskedRun, IsRefusedWhenBytesAreMissing) {
  const std::string whole = packed(draw(everything(), 1), {});
  for (std::size_t size = 0; size < whole.size(); ++size) {
    AskedRun arrived;
    EXPECT_FALSE(unpack(std::string_view(whole).substr(0, size), arrived)) << size;
  }
}

}  // namespace
}  // namespace lockstep
