// The bisection of a margin, on runs whose results the test chooses.
#include "harness/assess/experiments/margins.hpp"

#include <gtest/gtest.h>

#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// Pauses of up to `passes` pass, and those of over 8 s fail. The others have no result.
std::optional<Duration> measured_pause(Duration passes, Duration relied_on = 0s) {
  DrawOptions options;
  options.base.lock = "redis-setpx";
  fill_defaults(options.base);
  const auto run = [&](const Scenario& scenario) {
    const Duration pause = scenario.faults.at(0).lasts;
    Outcome outcome;
    Verdict& verdict = outcome.verdicts.emplace_back();
    verdict.property = "belief-exclusion";
    verdict.status = pause > 8s ? Status::violated : Status::holds;
    if (pause > passes && pause <= 8s) outcome.gave_up = "it depends on CPU time";
    return outcome;
  };
  const std::optional<Margin> margin = measure_margin(
      *scale_of("pause"), options.base, *plan_for_model(options), relied_on.count(), run);
  return margin ? std::optional(Duration(margin->safe)) : std::nullopt;
}

TEST(MarginBisection, EndsAtTheLargestSizeThatPassed) {
  EXPECT_EQ(measured_pause(8s), 8s);
  EXPECT_EQ(measured_pause(7800ms), 7800ms);
}

TEST(MarginBisection, GivesNoMarginIfManySizesHaveNoResult) {
  EXPECT_EQ(measured_pause(5s), std::nullopt);
  EXPECT_EQ(measured_pause(0s), std::nullopt);
}

TEST(MarginBisection, GivesNoMarginIfTheSizeThatTheUserReliesOnHasNoResult) {
  EXPECT_EQ(measured_pause(7800ms, 7900ms), std::nullopt);
  EXPECT_EQ(measured_pause(7800ms, 5s), 7800ms);
}

}  // namespace
}  // namespace lockstep::assess
