// The page of `lockstep odds` names the event at which a violation became inevitable.
#include "reports/html/odds_page.hpp"

#include <gmock/gmock.h>

#include "tests/reports/extract.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;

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
