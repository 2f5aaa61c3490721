// Many runs summed up: counts, the seed that shows it, and what was not tested.
#include "reports/text/sweep_text.hpp"

#include <gmock/gmock.h>

#include "reports/html/odds_page.hpp"
#include "tests/reports/extract.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;

SweepSummary summary() {
  return {.what = "redis-setpx counter, unfenced, 3 clients",
          .first_seed = 1,
          .last_seed = 2000,
          .runs = 2000,
          .overlapping_runs = 1500,
          .with_faults = true,
          .simulated = 3600s,
          .wall = 2s,
          .properties = {{.property = "belief-exclusion", .violated = 11, .first_seed = 7},
                         {.property = "service-exclusion", .holds = 2000},
                         {.property = "deadlock-freedom", .holds = 1999, .unknown = 1}}};
}

TEST(SweepText, CountsEachPropertyAndNamesTheFirstSeed) {
  expect_golden("reports/sweep/failing",
                tell(summary(), {.reproduce = "lockstep run redis-setpx --seed 7"}));
}

TEST(SweepText, OneUndecidedRunIsNoPass) {
  SweepSummary sweep = summary();
  sweep.properties = {{.property = "deadlock-freedom", .holds = 1999, .unknown = 1, .open = 1}};
  EXPECT_EQ(answer_of(sweep), Answer::unknown);
  expect_golden("reports/sweep/inconclusive", tell(sweep, {.detail = Detail::brief}));
}

TEST(SweepText, RunsWhoseFaultsMetNoHoldTestedNothing) {
  SweepSummary sweep = summary();
  const std::size_t doubts_before = doubts(sweep).size();
  sweep.overlapping_runs = 2000;
  EXPECT_EQ(doubts(sweep).size(), doubts_before - 1);
  expect_golden("reports/sweep/all_runs_overlap", tell(sweep, {}));
}

TEST(SweepText, WhatWasNotTestedIsNoPass) {
  SweepSummary sweep = summary();
  sweep.untested = "no fault occurred while the lock was held";
  EXPECT_EQ(result_of(sweep.properties[0], sweep), CheckResult::fail);
  EXPECT_EQ(result_of(sweep.properties[1], sweep), CheckResult::unknown);
  expect_golden("reports/sweep/untested", tell(sweep, {}));
}

TEST(SweepText, NoTimeAtAllIsNoDivisionByZero) {
  SweepSummary sweep = summary();
  sweep.wall = Duration::zero();
  EXPECT_EQ(runs_per_second(sweep), 0u);
}

OddsPage odds() {
  OddsPage page{.lock = "redis-setpx", .seed = 7, .property = "belief-exclusion", .futures = 40};
  page.points = {
      {WorldTime(0s), "the run begins", 2, 40, 0.006, 0.17, "5 % (0.6 to 17 %)"},
      {WorldTime(3s), "client-1 <b>paused</b>", 39, 40, 0.87, 0.999, "98 % (87 to 100 %)"},
      {WorldTime(9s), "belief-exclusion is violated", 40, 40, 1, 1, "100 %"}};
  page.jump = 1;
  return page;
}

TEST(OddsPage, NamesTheJumpInWordsAndInThePicture) {
  const std::string page = odds_page(odds());
  EXPECT_THAT(
      page,
      HasSubstr(
          "The failure became likely at 3.000 s: <b>client-1 &lt;b&gt;paused&lt;/b&gt;</b>."
          " The chance was 5 % (0.6 to 17 %) before this event and 98 % (87 to 100 %) after it."));
  EXPECT_THAT(
      page,
      HasSubstr("<tr class=\"rise\"><td>\u25c6 largest increase</td><td class=\"n\">3.000</td>"));
  EXPECT_THAT(
      page,
      HasSubstr(
          "role=\"img\" aria-label=\"Chance that belief-exclusion is violated, from 0.000 s to "
          "9.000 s. It rises from 5 % (0.6 to 17 %) to 98 % (87 to 100 %)"));
  EXPECT_EQ(count_of(page, "client-1 &lt;b&gt;paused"), count_of(page, "client-1 "));
}

TEST(OddsPage, ARiseWithinTheIntervalsIsNotCalledOne) {
  OddsPage page = odds();
  page.points[1].low = 0.1;
  EXPECT_THAT(odds_page(page), HasSubstr("The chance of a failure rose most at 3.000 s"));
  EXPECT_THAT(odds_page(page), HasSubstr("this may be noise"));
  page.jump = 0;
  EXPECT_THAT(odds_page(page), HasSubstr("No event made the failure more likely"));
}

TEST(OddsPage, TellsWhatThereIsOfAnInterruptedMeasurement) {
  OddsPage page = odds();
  page.interrupted = true;
  EXPECT_THAT(all_between(odds_page(page), "<tr><td>", "</td>"), testing::ElementsAre("", ""));
  EXPECT_THAT(odds_page(page), HasSubstr("So far, the chance of a failure rose most at 3.000 s"));
  page.jump = 0;
  expect_golden("reports/odds/interrupted_without_jump",
                all_between(odds_page(page), "<p class=\"lead\">", "</p>").at(0) + "\n");
  page.points.clear();
  EXPECT_THAT(odds_page(page), HasSubstr("interrupted before its first measurement"));
}

}  // namespace
}  // namespace lockstep::reports
