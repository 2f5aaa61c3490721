#include "playground/glance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/run.hpp"
#include "playground/saved.hpp"
#include "playground/told.hpp"
#include "reports/text/summary.hpp"

namespace lockstep::playground {
namespace {

TEST(Glance, TellsOfALongRunWhatTheWholeTellsAtATenthOfItsCost) {
  const Outcome whole = run(*saved("key-by-build"));
  const Outcome glance = run(whole.scenario, {.horizon = horizon_of(whole)});
  EXPECT_EQ(reports::upshot(glance).title, reports::upshot(whole).title);
  EXPECT_LT(glance.stats.events, std::max<std::uint64_t>(whole.stats.events / 10, 5000));
}

TEST(Glance, IsNotTakenOfAShortRunNorOfOneThatEndsStuck) {
  EXPECT_EQ(horizon_of(run(*saved("ninety-second-packet"))), std::nullopt);
  EXPECT_EQ(horizon_of(run(*saved("deadly-embrace"))), std::nullopt);
}

TEST(Glance, NeverSaysThatAllWentWell) {
  const Outcome glance = run(*saved("key-by-build-fixed"), {.horizon = WorldTime(2s)});
  EXPECT_EQ(std::ranges::count(glance.verdicts, Status::holds, &Verdict::status), 0);
  EXPECT_THAT(told_as_json(glance), ::testing::HasSubstr("The first 2 s went well. Hold still"));
}

TEST(Glance, AccusesNoSavedScenarioOfWhatItsWholeRunKeeps) {
  for (const SavedPair& pair : saved_pairs()) {
    for (const std::string& name : {pair.name, pair.name + "-fixed"}) {
      const Outcome whole = run(*saved(name));
      for (const int part : {2, 5, 17}) {
        const WorldTime horizon(whole.scenario.duration / part);
        RunOptions options{.horizon = horizon};
        if (part == 2) options = {.event_limit = whole.stats.events * 9 / 10};
        for (const Verdict& early : run(whole.scenario, options).verdicts) {
          if (early.status != Status::violated) continue;
          const auto late = std::ranges::find(whole.verdicts, early.property, &Verdict::property);
          EXPECT_TRUE(late != whole.verdicts.end() && late->status == Status::violated)
              << name << ": " << early.property << ": " << early.explanation;
        }
      }
    }
  }
}

TEST(Glance, GoesFurtherWhenWhatItShowsIsPulledLonger) {
  DragHandle sleep;
  sleep.to = WorldTime(5s);
  EXPECT_EQ(moved_along(WorldTime(7s), sleep, WorldTime(8s)), WorldTime(10s));
  EXPECT_EQ(moved_along(WorldTime(7s), sleep, WorldTime(2s)), WorldTime(7s));
}

}  // namespace
}  // namespace lockstep::playground
