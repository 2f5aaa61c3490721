// Tests the campaign page: the worst violation comes first, and every link has a target.
#include "reports/html/campaign_page.hpp"

#include <gmock/gmock.h>

#include "tests/reports/extract.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

CampaignPage campaign() {
  CampaignPage page;
  page.sweep = {.what = "redis-setpx counter, unfenced, 3 clients",
                .first_seed = 1,
                .last_seed = 200,
                .runs = 200,
                .overlapping_runs = 200,
                .with_faults = true,
                .properties = {{.property = "belief-exclusion", .violated = 31, .first_seed = 7},
                               {.property = "no-lost-update", .holds = 190, .violated = 10},
                               {.property = "service-exclusion", .holds = 200}}};
  page.failures = {{.property = "belief-exclusion",
                    .runs = 31,
                    .seed = 7,
                    .clients = 2,
                    .faults = 1,
                    .timeline = "failure.1.html",
                    .commands = {{"lockstep odds failure.1.toml -o failure.1.odds",
                                  "failure.1.odds/odds.html", "when it became inevitable"}}}};
  return page;
}

std::vector<std::string> badge_classes(const CampaignPage& page) {
  return all_between(campaign_page(page), "<em class=\"tag ", "\"");
}

std::string lead_paragraph(const CampaignPage& page) {
  return all_between(campaign_page(page), "<p class=\"lead\">", "</p>").at(0) + "\n";
}

TEST(CampaignPage, ListsTheWorstViolationFirst) {
  EXPECT_THAT(badge_classes(campaign()), ElementsAre("harm", "doubt"));
  expect_golden("reports/campaign/lead", lead_paragraph(campaign()));
}

TEST(CampaignPage, ALostUpdateComesBeforeTheOverlapThatLedToIt) {
  CampaignPage page = campaign();
  page.sweep.properties.insert(page.sweep.properties.begin(),
                               {.property = "effect-exclusion", .holds = 180, .violated = 20});
  EXPECT_EQ(lead_paragraph(page), lead_paragraph(campaign()));
}

TEST(CampaignPage, MentionsRunsWithoutAnEffectiveFaultOnlyIfThereAreAny) {
  CampaignPage page = campaign();
  const auto statistics = [&] {
    return all_between(campaign_page(page), "<p class=\"small\">", "</p>").back() + "\n";
  };
  expect_golden("reports/campaign/all_runs_overlap", statistics());
  page.sweep.overlapping_runs = 150;
  expect_golden("reports/campaign/some_runs_overlap", statistics());
}

TEST(CampaignPage, AnUntestedSweepIsNotAPass) {
  CampaignPage page = campaign();
  page.sweep.properties = {{.property = "service-exclusion", .holds = 200}};
  EXPECT_THAT(badge_classes(page), ElementsAre("fine"));
  const std::string passed = lead_paragraph(page);
  page.sweep.untested = "no fault occurred while the lock was held";
  EXPECT_THAT(badge_classes(page), ElementsAre("open"));
  expect_golden("reports/campaign/passed_and_untested", passed + lead_paragraph(page));
}

TEST(CampaignPage, MergesFailuresWithTheSameTitleAndSortsThemByDamage) {
  CampaignPage page = campaign();
  const auto failure = [](const std::string& title, Severity severity, std::uint64_t runs) {
    return CampaignFailure{.runs = runs,
                           .diagnosis = Diagnosis{.severity = severity, .title = title}};
  };
  page.failures = {failure("Crash", Severity::stuck, 50), failure("Pause", Severity::warning, 7),
                   failure("Pause", Severity::harm, 2)};
  const std::string table = all_between(campaign_page(page), "causes\">", "</table>").at(0);
  EXPECT_THAT(all_between(table, "<th scope=\"row\">", "</th>"), ElementsAre("Pause", "Crash"));
  EXPECT_THAT(all_between(table, "</td>\n<td>", "</td>"), ElementsAre("9", "50"));
}

TEST(CampaignPage, LinksOnlyToPagesThatExist) {
  const std::string page = campaign_page(campaign());
  EXPECT_THAT(page, HasSubstr("<code>failure.1.odds/odds.html</code>"));
  EXPECT_THAT(all_between(page, "href=\"", "\""), testing::Each("failure.1.html"));
}

}  // namespace
}  // namespace lockstep::reports
