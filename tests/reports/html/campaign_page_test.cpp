// A search as a page: the worst that was seen comes first, in words, and no link leads nowhere.
#include "reports/html/campaign_page.hpp"

#include <gmock/gmock.h>

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

CampaignPage campaign() {
  CampaignPage page;
  page.sweep = {.what = "redis-setpx counter, RP0, 3 clients",
                .first_seed = 1,
                .last_seed = 200,
                .runs = 200,
                .overlapping_runs = 200,
                .with_faults = true,
                .properties = {{.property = "belief-exclusion", .violated = 31, .first_seed = 7},
                               {.property = "no-lost-update", .holds = 190, .violated = 10},
                               {.property = "service-exclusion", .holds = 200}}};
  page.failures = {{.pattern = "belief-exclusion: pause>expiry>grant>belief",
                    .runs = 31,
                    .seed = 7,
                    .clients = 2,
                    .faults = 1,
                    .timeline = "failure.1.html",
                    .commands = {{"lockstep odds failure.1.toml -o failure.1.odds",
                                  "failure.1.odds/odds.html", "when it became inevitable"}}}};
  return page;
}

TEST(CampaignPage, SaysTheWorstFirst) {
  const std::string page = campaign_page(campaign());
  EXPECT_THAT(
      page, HasSubstr("<p class=\"lead\">In 10 of 200 runs, <em class=\"tag harm\">an update is "
                      "lost</em>. In 31 of 200 runs, <em class=\"tag doubt\">two clients believe"));
}

TEST(CampaignPage, ALostUpdateComesBeforeTheOverlapThatLedToIt) {
  CampaignPage page = campaign();
  page.sweep.properties.insert(page.sweep.properties.begin(),
                               {.property = "effect-exclusion", .holds = 180, .violated = 20});
  EXPECT_THAT(campaign_page(page),
              HasSubstr("In 10 of 200 runs, <em class=\"tag harm\">an update"));
}

TEST(CampaignPage, SpeaksOfRunsThatNoFaultMetOnlyWhereThereAreSome) {
  CampaignPage page = campaign();
  EXPECT_THAT(campaign_page(page), Not(HasSubstr("the others")));
  page.sweep.overlapping_runs = 150;
  EXPECT_THAT(campaign_page(page), HasSubstr("the others say little"));
}

TEST(CampaignPage, WhatWasNotTestedIsNoPass) {
  CampaignPage page = campaign();
  page.sweep.properties = {{.property = "service-exclusion", .holds = 200}};
  EXPECT_THAT(campaign_page(page), HasSubstr("nothing went wrong</em> in 200 runs."));
  page.sweep.untested = "no fault ever met a hold: nothing was tested";
  EXPECT_THAT(campaign_page(page), HasSubstr("not tested</em> No fault ever met a hold"));
  EXPECT_THAT(campaign_page(page), Not(HasSubstr("nothing went wrong")));
}

TEST(CampaignPage, TellsWhatLedToAFailure) {
  const std::string page = campaign_page(campaign());
  EXPECT_THAT(page, HasSubstr("pause → expiry → grant → belief"));
  EXPECT_THAT(page, HasSubstr("<a href=\"failure.1.html\">"));
}

TEST(CampaignPage, LinksToNoPageThatIsNotMadeYet) {
  const std::string page = campaign_page(campaign());
  EXPECT_THAT(page, HasSubstr("makes <code>failure.1.odds/odds.html</code>"));
  EXPECT_THAT(page, Not(HasSubstr("href=\"failure.1.odds")));
}

}  // namespace
}  // namespace lockstep::reports
