// The status of merged shards, whose results have been through test.json.
#include "findings/test_merge.hpp"
#include "reports/assess/test_renderers.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace lockstep::reports {
namespace {

TestReport shard_with(std::uint64_t number, std::vector<Gap> gaps, bool has_risk = false) {
  TestReport report{.subject = "app", .gaps = std::move(gaps), .shard = number, .shards = 2};
  if (has_risk) report.findings = {{.id = "pause", .kind = FindingKind::risk}};
  return report;
}

TestReport merge_files_of(const std::vector<TestReport>& shards, bool have_gaps = true) {
  std::vector<TestReport> read;
  for (const TestReport& shard : shards) {
    nlohmann::json file = nlohmann::json::parse(test_json(shard));
    if (!have_gaps) file.erase("gaps");
    read.push_back(read_test_json(file.dump()).value());
  }
  return merge_tests(read).value().report;
}

TEST(MergedShards, PassOnlyIfAllAreThereAndNoneHasAGap) {
  const Gap late{GapKind::out_of_time, "it ended early", "Wait."};
  EXPECT_EQ(status_of(merge_files_of({shard_with(2, {}), shard_with(1, {})})), TestStatus::pass);
  EXPECT_EQ(main_gap_of(merge_files_of({shard_with(1, {late})})).kind, GapKind::missing_shard);
  const TestReport merged = merge_files_of({shard_with(1, {}), shard_with(2, {late})});
  EXPECT_EQ(status_of(merged), TestStatus::unknown);
  EXPECT_TRUE(main_gap_of(merged) == late);
}

TEST(MergedShards, KeepTheEffectOfAGapAlsoFromTheFilesOfEarlierReleases) {
  for (const bool have_gaps : {true, false}) {
    const auto status_with = [&](GapKind kind, bool has_risk) {
      return status_of(
          merge_files_of({shard_with(1, {{kind, "why"}}, has_risk), shard_with(2, {})}, have_gaps));
    };
    EXPECT_EQ(status_with(GapKind::out_of_time, false), TestStatus::unknown);
    EXPECT_EQ(status_with(GapKind::out_of_time, true), TestStatus::risk);
    EXPECT_EQ(status_with(GapKind::no_competition, true), TestStatus::unknown);
  }
}

TEST(MergedShards, ListAsNotTestedOnlyWhatNoShardTested) {
  TestReport other = shard_with(2, {{GapKind::not_tested, "clock drift"}});
  other.tested = {"partitions"};
  const TestReport one =
      shard_with(1, {{GapKind::not_tested, "partitions"}, {GapKind::not_tested, "clock drift"}});
  EXPECT_THAT(untested_parts_of(merge_files_of({one, other})), testing::ElementsAre("clock drift"));
}

}  // namespace
}  // namespace lockstep::reports
