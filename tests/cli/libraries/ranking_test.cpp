// Tests which libraries the table recommends, with rows that are made up.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/libraries/table_json.hpp"
#include "reports/assess/library_ranking.hpp"
#include "reports/export/libraries_markdown.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;

LibraryRow row_with_risk(const std::string& name) {
  LibraryRow row{name, name, "1.0", "Go", "redis", "lease", "https://example.org", {}, {}};
  row.cells = {{.fault = "pause", .result = LibraryResult::update_lost, .runs = 1}};
  row.runs = 9;
  row.risks = {{"pause", Duration(7900ms).count(), "check tokens"}};
  row.notice = LossNotice::late;
  return row;
}

LibraryTable table_of(std::vector<LibraryRow> rows) {
  return {.command = "", .columns = {{"pause", "a pause"}}, .rows = std::move(rows)};
}

std::string choice_among(std::vector<LibraryRow> rows) {
  const LibraryTable table = table_of(std::move(rows));
  const std::vector<Recommendation> all = recommendations_of(table);
  return all.empty() ? "" : choice_of(all.front());
}

TEST(LibraryRanking, TokensCountMoreThanANoticeWhichCountsMoreThanRenewal) {
  LibraryRow tokens = row_with_risk("tokens");
  tokens.has_tokens = true;
  LibraryRow notice = row_with_risk("notice");
  notice.notice = LossNotice::in_time;
  LibraryRow renewal = row_with_risk("renewal");
  renewal.lifetime = "renewed lease";
  EXPECT_EQ(choice_among({renewal, notice, tokens}), "tokens 1.0");
  EXPECT_EQ(choice_among({renewal, notice}), "notice 1.0");
  EXPECT_EQ(choice_among({row_with_risk("plain"), renewal}), "renewal 1.0");
  EXPECT_EQ(choice_among({row_with_risk("a"), row_with_risk("b")}), "a 1.0 or b 1.0");
}

TEST(LibraryRanking, APartialRowOrASchedulerIsNeverRecommended) {
  LibraryRow partial = row_with_risk("partial");
  partial.has_tokens = partial.is_partial = true;
  LibraryRow scheduler = row_with_risk("scheduler");
  scheduler.purpose = "scheduler";
  EXPECT_EQ(choice_among({partial, scheduler, row_with_risk("whole")}), "whole 1.0");
  EXPECT_EQ(choice_among({partial, scheduler}), "");
}

TEST(LibraryRanking, NothingIsRecommendedAfterATestOfSomeFaults) {
  LibraryTable table = table_of({row_with_risk("a")});
  table.all_tried = false;
  EXPECT_TRUE(recommendations_of(table).empty());
}

TEST(LibraryRanking, AConfirmedBugCountsEvenIfTheTestMissesIt) {
  LibraryRow row = row_with_risk("a");
  row.confirmed_in = "docs/bug-reports/arq.md";
  EXPECT_EQ(choice_among({row}), "none");
  const std::string page = libraries_markdown(table_of({row}));
  EXPECT_THAT(page, HasSubstr("| BUG, see `docs/bug-reports/arq.md` |"));
  EXPECT_THAT(page, HasSubstr("that this test does not show"));
}

TEST(LibraryRanking, ARecommendationNamesABugInAnotherUseOfTheSameRelease) {
  LibraryRow chosen = row_with_risk("a");
  LibraryRow other_use = row_with_risk("a (with)");
  LibraryRow other_library = row_with_risk("b");
  chosen.source = other_use.source = "https://example.org/a";
  other_library.source = "https://example.org/b";
  other_use.confirmed_in = other_library.confirmed_in = "docs/bug-reports/arq.md";
  const LibraryTable table = table_of({chosen, other_use, other_library});
  EXPECT_THAT(recommendations_of(table).front().reason,
              testing::EndsWith("; but avoid a (with), which has a bug"));
}

TEST(LibraryRanking, ARiskIsListedWithItsMargin) {
  EXPECT_THAT(libraries_markdown(table_of({row_with_risk("a")})),
              HasSubstr("| RISK | not automatic | no | late |  | handle pause over 7.9 s |"));
}

TEST(SavedLibraryRows, OnlyFinishedOnesAreReadAndADamagedFileHasNone) {
  LibraryRow finished = row_with_risk("finished");
  finished.inputs = "digest";
  const std::string json = libraries_json(table_of({row_with_risk("open"), finished}));
  const std::vector<LibraryRow> rows = finished_rows_in(json);
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].name, "finished");
  EXPECT_EQ(margin_of(rows[0].risks.at(0)), "7.9 s");
  EXPECT_TRUE(finished_rows_in(json.substr(0, json.size() / 2)).empty());
}

}  // namespace
}  // namespace lockstep::reports
