#include "checker/overlaps.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

const SameClock never_same = [](const Operation&, const Operation&) { return false; };

/// One hold, with times in milliseconds.
struct Held {
  std::int64_t process;
  int from;
  int to;
};

History history_of(const std::vector<Held>& holds) {
  History history;
  for (const Held& hold : holds) {
    for (const auto& [f, at] : {std::pair("acquire", hold.from), std::pair("release", hold.to)}) {
      for (const OpType type : {OpType::invoke, OpType::ok}) {
        history.push_back(Op{.time = WorldTime(std::chrono::milliseconds(at)),
                             .process = hold.process,
                             .type = type,
                             .f = f});
      }
    }
  }
  std::stable_sort(history.begin(), history.end(),
                   [](const Op& a, const Op& b) { return a.time < b.time; });
  return history;
}

TEST(Overlaps, ReachFromTheLaterAcquireToTheEarlierRelease) {
  const History history = history_of({{0, 10, 40}, {1, 30, 90}, {2, 100, 110}});
  const Operations operations = *operations_of(history);
  const Holdings all = holdings_of(operations, never_same);
  ASSERT_EQ(all.overlaps.size(), 1u);
  EXPECT_EQ(all.overlaps[0].from, WorldTime(30ms));
  EXPECT_EQ(all.overlaps[0].length(), 10ms);
  EXPECT_EQ(operations[all.overlaps[0].earlier].process(), 0);
  EXPECT_EQ(all.holds, 3u);
  EXPECT_EQ(all.closest.value_or(Handover{}).gap, 10ms);
}

TEST(Overlaps, AreInconclusiveIfTheSkewReachesTheMargin) {
  const History history = history_of({{0, 10, 40}, {1, 30, 90}});
  const Operations operations = *operations_of(history);
  const Holdings all = holdings_of(operations, never_same);
  EXPECT_TRUE(decided_within(all, operations, 9ms, never_same));
  EXPECT_FALSE(decided_within(all, operations, 10ms, never_same));
  EXPECT_TRUE(decided_within(all, operations, 1s, [](auto&&...) { return true; }));
}

TEST(Overlaps, AShortHoldInsideALongOneHasALargeMargin) {
  const History history = history_of({{0, 0, 1000}, {1, 500, 501}});
  const Operations operations = *operations_of(history);
  EXPECT_TRUE(decided_within(holdings_of(operations, never_same), operations, 400ms, never_same));
}

TEST(Overlaps, AHandoverWithinTheSkewIsInconclusive) {
  const History history = history_of({{0, 0, 10}, {1, 15, 20}});
  const Operations operations = *operations_of(history);
  const Holdings all = holdings_of(operations, never_same);
  EXPECT_TRUE(decided_within(all, operations, 4ms, never_same));
  EXPECT_FALSE(decided_within(all, operations, 5ms, never_same));
}

}  // namespace
}  // namespace lockstep
