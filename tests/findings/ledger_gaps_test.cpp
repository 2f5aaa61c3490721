// How the entries of a ledger decide whether a test may pass.
#include "findings/ledger_gaps.hpp"

#include <gmock/gmock.h>

namespace lockstep {
namespace {

LedgerKey overlap_named(const std::string& name) {
  return {LedgerKey::Kind::overlap, name};
}

TEST(LedgerGaps, AnEntryThatNothingSettlesForbidsAPass) {
  TestLedger ledger;
  ledger.expect(overlap_named("a"));
  EXPECT_EQ(lockstep::status_of(std::nullopt, gaps_of(ledger)), TestStatus::unknown);
  ledger.settle(overlap_named("a"), LedgerStatus::held);
  EXPECT_THAT(gaps_of(ledger), testing::IsEmpty());
}

TEST(LedgerGaps, AnObstacleOutweighsAHeldResultButNotAnExcuse) {
  TestLedger ledger;
  ledger.obstruct(overlap_named("a"), {GapKind::not_tested, "it is hard"});
  ledger.settle(overlap_named("a"), LedgerStatus::held);
  EXPECT_EQ(lockstep::status_of(std::nullopt, gaps_of(ledger)), TestStatus::unknown);
  ledger.settle(overlap_named("a"), LedgerStatus::excused);
  EXPECT_THAT(gaps_of(ledger), testing::IsEmpty());
}

TEST(LedgerGaps, EntriesWithOneObstacleShareAGapThatNamesThem) {
  TestLedger ledger;
  for (const char* name : {"a", "b", "c", "d", "e"})
    ledger.obstruct(overlap_named(name), {GapKind::out_of_time, "the time ended"});
  ledger.obstruct({LedgerKey::Kind::saved_finding, "f"}, {GapKind::out_of_time, "the time ended"});
  const std::vector<Gap> gaps = gaps_of(ledger);
  ASSERT_EQ(gaps.size(), 2U);
  EXPECT_EQ(gaps[0].text, "the saved finding f was not tested, because the time ended");
  EXPECT_EQ(gaps[1].text,
            "5 overlaps (a, b, c and 2 more) were not tested, because the time ended");
}

}  // namespace
}  // namespace lockstep
