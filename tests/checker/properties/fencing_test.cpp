// What fencing tokens and checked writes must bring: P3, P4 and W1.
#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include "core/events.hpp"
#include "tests/checker/play.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using tests::at_ms;
using tests::is_witnessed;
using tests::paused_holder;
using tests::Play;

bool tells(const Verdict& verdict, std::string_view who, std::string_view text) {
  return std::any_of(verdict.witness.begin(), verdict.witness.end(), [&](const Evidence& piece) {
    return piece.who == who && piece.text.find(text) != std::string::npos;
  });
}

TEST(NoLostUpdate, NamesTheExpiryTheSecondGrantAndTheStaleWrite) {
  Play play = paused_holder();
  const Verdict verdict = play.judge("no-lost-update");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  EXPECT_EQ(verdict.at, at_ms(12'905));
  EXPECT_FALSE(verdict.claimed);
  EXPECT_EQ(verdict.explanation,
            "client-1's lease on lock-1 expired at 11.000 s, client-2 was granted lock-1 at 11.099 "
            "s, and then client-1's stale write of 1 at 12.905 s overwrote client-2's write of 1 "
            "at 11.200 s. Both were based on version 0, so client-2's update of counter is lost");
  EXPECT_FALSE(tells(verdict, "nemesis", "client-1 paused")) << "only a diagnosis names faults";
  EXPECT_TRUE(tells(verdict, "redis-1", "ends client-1's grant of lock-1: expired"));
  EXPECT_TRUE(tells(verdict, "redis-1", "grants lock-1 to client-2"));
  EXPECT_TRUE(tells(verdict, "counter", "accepts client-1's write of 1 (token 1)"));
  EXPECT_TRUE(tells(verdict, "counter", "returns 0 (version 0) to client-2 (token 2)"));
}

TEST(NoLostUpdate, SeesAStaleWriteBetweenAReadAndAWrite) {
  // What fencing writes alone lets through: the old token is still the highest on writes.
  Play play = paused_holder();
  play.scenario.resource = ResourcePolicy::fence_writes;
  play.claims.ordered_token = true;
  play.record.resource.clear();
  play.record.beliefs[0].to = play.record.beliefs[0].from;  // its own deadline had passed
  play.reads(1'100, 0, 1, 0, 1).reads(11'150, 1, 2, 0, 2);
  play.writes(11'160, 0, 1, 0, 1, 1).writes(11'200, 1, 2, 0, 2, 2);
  const Verdict verdict = play.judge("no-lost-update");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  expect_golden("checker/no_lost_update_1", verdict.explanation);
  const Verdict fenced = play.judge("fenced-safety");
  expect_golden("checker/no_lost_update_2", fenced.explanation);
  EXPECT_FALSE(fenced.claimed) << "fence-writes does not promise it";
  EXPECT_TRUE(is_witnessed(play.record, fenced));
}

TEST(NoLostUpdate, IsClaimedWhereSomethingGuardsTheWrite) {
  Play play = paused_holder();
  const auto claimed = [&](ResourcePolicy policy) {
    play.scenario.resource = policy;
    return play.judge("no-lost-update").claimed;
  };
  EXPECT_TRUE(claimed(ResourcePolicy::compare_version));
  EXPECT_FALSE(claimed(ResourcePolicy::fence_writes));
  EXPECT_FALSE(claimed(ResourcePolicy::fence_all));
  EXPECT_FALSE(claimed(ResourcePolicy::same_store));
  play.claims.ordered_token = play.claims.guarded_store = true;
  EXPECT_FALSE(claimed(ResourcePolicy::fence_writes));
  EXPECT_TRUE(claimed(ResourcePolicy::fence_all));
  EXPECT_TRUE(claimed(ResourcePolicy::same_store));
}

Play counter_ends_at(std::int64_t value, OpType last) {
  Play play;
  play.scenario.workload = "counter";
  for (std::int64_t i = 0; i < 3; ++i) {
    const auto section = static_cast<std::uint64_t>(i + 1);
    play.operation(0, "write", "counter", 10 * i + 1, 10 * i + 3, i == 2 ? last : OpType::ok, "", 0,
                   OpValue{i + 1});
    if (i >= value) continue;
    play.writes(10 * i + 2, 0, section, static_cast<std::uint64_t>(i),
                static_cast<std::uint64_t>(i + 1));
  }
  return play;
}

TEST(NoLostUpdate, CountsTheIncrements) {
  EXPECT_EQ(counter_ends_at(3, OpType::ok).judge("no-lost-update").status, Status::holds);
  EXPECT_EQ(counter_ends_at(2, OpType::info).judge("no-lost-update").status, Status::holds);
  EXPECT_EQ(counter_ends_at(3, OpType::info).judge("no-lost-update").status, Status::holds);
  Play lost = counter_ends_at(2, OpType::ok);
  const Verdict verdict = lost.judge("no-lost-update");
  EXPECT_TRUE(is_witnessed(lost.record, verdict));
  EXPECT_EQ(verdict.explanation,
            "counter increased by 2 in total, but 3 increments were acknowledged");
  EXPECT_EQ(counter_ends_at(3, OpType::fail).judge("no-lost-update").status, Status::violated);
}

/// client-1 writes 1 in its first hold and 2 in its second, and then a copy of the first write
/// comes.
Play old_write_comes_again() {
  Play play;
  play.scenario.workload = "counter";
  play.scenario.resource = ResourcePolicy::same_store;
  play.claims.guarded_store = true;
  play.fault("client-1", 0, 600, "packets of client-1 were lost");
  for (std::int64_t i = 0; i < 2; ++i) {
    const std::string owner = i == 0 ? "a" : "b";
    const std::int64_t at = 100 + 200 * i;
    const auto version = static_cast<std::uint64_t>(i);
    play.granted(at - 1, owner, 0).released(at + 101, owner, 0, 0);
    const std::uint64_t section = play.believe(0, at, at + 100, owner);
    play.operation(0, "write", "counter", at + 20, at + 30, OpType::ok, "", 0, OpValue{i + 1});
    play.writes(at + 25, 0, section, version, version + 1);
    play.op(0, "release", at + 100, at + 102, OpType::ok, owner);
  }
  play.writes(500, 0, 1, 0, 3);
  return play;
}

TEST(NoLostUpdate, IsNotPromisedWhereTheStoreKnowsTheOwnerOfAnOldWriteAgain) {
  Play play = old_write_comes_again();
  EXPECT_TRUE(play.judge("no-lost-update").claimed) << "nobody had the lock when it was let in";
  play.granted(450, "a", 0);  // a copy of the acquire had come, too
  const Verdict verdict = play.judge("no-lost-update");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  EXPECT_FALSE(verdict.claimed);
  EXPECT_EQ(verdict.explanation,
            "counter increased by 1 in total, but 2 increments were acknowledged: client-1's write "
            "of 1, sent at 0.120 s, arrived again at 0.500 s, after the release. It was accepted "
            "because the same owner had acquired the lock again");
}

/// client-1 loses its lease, client-2 counts one up, and then client-1's name is granted the lock
/// once more, under which it writes what it had worked out before.
Play acquired_late(const std::string& name_of_next_hold) {
  Play play;
  play.scenario.workload = "counter";
  play.scenario.resource = ResourcePolicy::same_store;
  play.claims.guarded_store = true;
  play.fault("client-1", 0, 600, "packets of client-1 were lost");
  play.granted(99, "a", 0).expired(200, "a", 0);
  const std::uint64_t first = play.believe(0, 100, 310, "a");
  play.granted(201, "b", 1).released(260, "b", 1, 1);
  play.writes(250, 1, play.believe(1, 202, 255, "b"), 0, 1);
  play.granted(270, "a", 0).released(320, "a", 0, 0);
  play.operation(0, "write", "counter", 299, 301, OpType::ok, "", 0, OpValue{1});
  play.writes(300, 0, first, 0, 2);
  play.believe(0, 500, 510, name_of_next_hold);
  return play;
}

TEST(NoLostUpdate, IsNotPromisedWhereALateAcquireLetsAnOldHoldIn) {
  EXPECT_TRUE(acquired_late("c").judge("no-lost-update").claimed)
      << "nothing but the lock itself takes a name again that is good for one hold";
  Play play = acquired_late("a");
  const Verdict verdict = play.judge("no-lost-update");
  EXPECT_EQ(verdict.status, Status::violated);
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  EXPECT_FALSE(verdict.claimed);
  expect_golden("checker/no_lost_update_3", verdict.explanation);
  EXPECT_FALSE(play.judge("effect-exclusion").claimed);
}

RC_GTEST_PROP(NoLostUpdate, AgreesWithEveryPairOfWrites, ()) {
  Play play(3);
  std::vector<std::uint64_t> seen(3, 0);
  std::uint64_t version = 0;
  const int count = *rc::gen::inRange(0, 14);
  for (int i = 0; i < count; ++i) {
    const auto process = *rc::gen::inRange(0, 3);
    auto& read = seen[static_cast<std::size_t>(process)];
    const auto section = static_cast<std::uint64_t>(process + 1);
    if (*rc::gen::arbitrary<bool>()) {
      read = version;
      play.reads(i, process, section, version);
    } else {
      const bool accepted = *rc::gen::inRange(0, 5) != 0;
      play.access(i, process, section, 0, true, accepted ? version + 1 : version, read, accepted);
      version += accepted;
    }
  }
  bool broken = false;
  for (const ResourceEvent& a : play.record.resource) {
    for (const ResourceEvent& b : play.record.resource) {
      broken |= a.access.write && b.access.write && a.access.accepted && b.access.accepted &&
                a.process != b.process && a.access.based_on == b.access.based_on;
    }
  }
  const Verdict verdict = play.judge("no-lost-update");
  RC_ASSERT((verdict.status == Status::violated) == broken);
  if (broken) RC_ASSERT(is_witnessed(play.record, verdict));
}

Play fenced(ResourcePolicy policy = ResourcePolicy::fence_all) {
  Play play = paused_holder();
  play.scenario.resource = policy;
  play.claims.ordered_token = true;
  play.record.resource.pop_back();
  play.refused(12'905, 0, 1, 0, 1);
  return play;
}

TEST(FencedSafety, HoldsWhenTheStaleWriteIsRefused) {
  EXPECT_EQ(fenced().judge("fenced-safety").status, Status::holds);
  EXPECT_EQ(fenced().judge("no-lost-update").status, Status::holds);
  EXPECT_TRUE(fenced().judge("no-lost-update").claimed);
}

TEST(FencedSafety, SeesTokensFall) {
  Play play = fenced();
  play.writes(13'000, 0, 1, 1, 2, 1);
  const Verdict verdict = play.judge("fenced-safety");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  expect_golden("checker/fenced_safety_1", verdict.explanation);
}

TEST(FencedSafety, SeesTokensFallOnReadsWhereTheyAreChecked) {
  Play play = fenced();
  play.reads(13'000, 0, 1, 1, 1);
  expect_golden("checker/fenced_safety_2", play.judge("fenced-safety").explanation);
  play.scenario.resource = ResourcePolicy::fence_writes;
  EXPECT_EQ(play.judge("fenced-safety").status, Status::holds)
      << "fence-writes looks at writes alone";
}

TEST(FencedSafety, SeesALiveHolderFenced) {
  Play play;
  play.scenario.resource = ResourcePolicy::fence_all;
  play.claims.ordered_token = true;
  play.granted(10, "a", 0).expired(20, "a", 0).granted(30, "b", 1);
  const auto one = play.believe(0, 12, 90, "a", 2);  // took its token late
  const auto two = play.believe(1, 32, 80, "b", 1);
  play.writes(40, 0, one, 0, 1, 2).refused(50, 1, two, 1, 1);
  const Verdict verdict = play.judge("fenced-safety");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  expect_golden("checker/fenced_safety_3", verdict.explanation);
  EXPECT_EQ(play.judge("token-order").status, Status::violated);
}

TEST(FencedSafety, IsNotAskedOfAResourceThatChecksNoTokens) {
  Play play;
  EXPECT_FALSE(find_property("fenced-safety")->applies(play.judged()));
}

Play two_grants(std::uint64_t first, std::uint64_t second) {
  Play play;
  play.claims.ordered_token = true;
  play.granted(10, "a", 0).expired(20, "a", 0).granted(30, "b", 1);
  play.believe(1, 32, 50, "b", second);
  play.believe(0, 40, 41, "a", first);  // learned of it last
  return play;
}

TEST(TokenOrder, IsJudgedInTheOrderOfTheGrants) {
  EXPECT_EQ(two_grants(1, 2).judge("token-order").status, Status::holds);
  Play fell = two_grants(2, 1);
  const Verdict verdict = fell.judge("token-order");
  EXPECT_TRUE(is_witnessed(fell.record, verdict));
  expect_golden("checker/token_order_1", verdict.explanation);
  Play twice = two_grants(7, 7);
  expect_golden("checker/token_order_2", twice.judge("token-order").explanation);
}

TEST(TokenOrder, IsUnknownWithoutTheServicesLogOrTheTokens) {
  Play play = two_grants(1, 2);
  play.record.service.clear();
  EXPECT_EQ(play.judge("token-order").status, Status::unknown);
  EXPECT_EQ(two_grants(0, 0).judge("token-order").status, Status::unknown);
  Play none = two_grants(0, 0);
  none.claims.ordered_token = false;
  EXPECT_FALSE(none.judge("token-order").tested);
}

Play turns_of_workers(std::uint64_t second, std::uint64_t third) {
  Play play;
  play.claims.includes_clients = true;
  play.believe(1, 10, 20, "b", 5);
  play.believe(0, 30, 40, "a", second);
  play.believe(0, 50, 60, "a", third);
  return play;
}

TEST(TokenOrder, IsCheckedForTheClientsOfAServerThatReportsNoGrants) {
  Play play = turns_of_workers(6, 4);
  play.claims.includes_clients = false;
  play.record.events = std::make_shared<EventLog>();
  EXPECT_EQ(play.judge("token-order").status, Status::violated);
}

TEST(TokenOrder, IsCheckedFromTheTurnsOfWorkersWithoutTheServicesLog) {
  const Verdict rising = turns_of_workers(6, 7).judge("token-order");
  EXPECT_EQ(rising.status, Status::holds);
  EXPECT_TRUE(rising.tested);
  EXPECT_EQ(turns_of_workers(6, 4).judge("token-order").status, Status::violated);
}

TEST(TokenOrder, MustContinueAfterAWorkersRestart) {
  Play play = turns_of_workers(6, 4);
  play.record.processes.emplace_back("client-1");
  play.record.beliefs.back().process = 3;
  EXPECT_EQ(play.judge("token-order").status, Status::unknown) << "it may be a second process";
  play.record.nodes.push_back({"client-1", "process dead", tests::at_ms(45)});
  EXPECT_EQ(play.judge("token-order").status, Status::violated);
}

TEST(TokenOrder, LetsAWorkerLearnOfItsGrantLate) {
  EXPECT_EQ(turns_of_workers(4, 7).judge("token-order").status, Status::holds);
}

TEST(TokenOrder, IsNotTestedByASingleToken) {
  Play play;
  play.granted(10, "a", 0);
  play.believe(0, 12, 20, "a", 7);
  EXPECT_FALSE(play.judge("token-order").tested);
}

}  // namespace
}  // namespace lockstep
