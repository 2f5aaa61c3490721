// Tests the second stage: the interpretations that depend on several lines of a log.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/formats/logs/read_logs.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Lists the completed operations of the history: "a acquired mail", "b released mail".
std::vector<std::string> operations(const HistoryFile& file) {
  std::vector<std::string> lines;
  for (const Op& op : file.history) {
    if (op.type == OpType::invoke || op.type == OpType::fail) continue;
    const std::string act = op.f == "acquire" ? " acquired " : " released ";
    lines.push_back(op.owner + (op.type == OpType::info ? " may have" : "") + act + op.key);
  }
  return lines;
}

TEST(BooleanFields, MayBeWrittenInAnyCaseOrAsOneAndZero) {
  for (const auto& [yes, no] : {std::pair("1", "0"), {"True", "False"}, {"YES", "NO"}}) {
    for (const std::string field : {"event=acquire success=", "msg=\"lock attempt\" acquired="}) {
      const std::string log = fmt::format(
          "2026-03-01 10:00:01 host=a lock=mail {0}{1}\n"
          "2026-03-01 10:00:02 host=a lock=mail event=released\n"
          "2026-03-01 10:00:03 host=a lock=mail {0}{2}\n",
          field, yes, no);
      EXPECT_THAT(operations(read_logs({log})), ElementsAre("a acquired mail", "a released mail"))
          << log;
    }
  }
}

/// Expects exactly one ambiguity, and compares its wording with a golden file.
void expect_ambiguity(const std::string& name, const HistoryFile& file) {
  const std::vector<std::string>& found = file.ambiguities;
  ASSERT_THAT(found, testing::SizeIs(1));
  expect_golden("formats/logs/" + name, found[0] + "\n");
}

TEST(CheckEvents, LockNameIsTheCommonPrefixOfAcquireAndRelease) {
  EXPECT_THAT(operations(read_logs({"10:00:00 a-1 acquired lock orders finally\n"
                                    "10:00:05 a-1 released lock orders\n"})),
              ElementsAre("a-1 acquired orders", "a-1 released orders"));
}

TEST(CheckEvents, ThreadsAreOwnersIfAllLinesNameTheSameSubject) {
  EXPECT_THAT(operations(read_logs({"10:00:00 [web-a] INFO Scheduler acquired lock mail\n"
                                    "10:00:40 [web-b] INFO Scheduler acquired lock mail\n"
                                    "10:00:50 [web-a] INFO Scheduler released lock mail\n"
                                    "10:01:30 [web-b] INFO Scheduler released lock mail\n"})),
              ElementsAre("web-a acquired mail", "web-b acquired mail", "web-a released mail",
                          "web-b released mail"));
}

TEST(CheckEvents, EventLoggedByEveryNodeCountsOnce) {
  const std::string first =
      "10:00:00 INFO Lock mail acquired by a\n10:00:50 INFO Lock mail released by a\n";
  const std::string second =
      "10:01:00 INFO Lock mail acquired by b\n10:01:50 INFO Lock mail released by b\n";
  EXPECT_THAT(
      operations(read_logs({first + second, first + second})),
      ElementsAre("a acquired mail", "a released mail", "b acquired mail", "b released mail"));
}

TEST(CheckEvents, TagThatMayNameTheLockIsAmbiguous) {
  const auto log = [](const std::string& tag, const std::string& minute) {
    return "10:0" + minute + ":00 [" + tag + "] lock acquired\n10:0" + minute + ":59 [" + tag +
           "] lock released\n";
  };
  expect_ambiguity("different_labels", read_logs({log("stock", "1"), log("mail", "1")}));
  EXPECT_THAT(read_logs({log("stock", "1"), log("mail", "3")}).ambiguities, IsEmpty());
}

TEST(CheckEvents, ReadersShareALock) {
  const std::string log =
      "10:00:00 INFO acquired read lock mail\n10:00:09 INFO released read lock mail\n";
  EXPECT_THAT(operations(read_logs({log, log})).front(), "a acquired mail (shared, a)");
}

TEST(CheckEvents, DatesWithoutAYearRollOverInJanuary) {
  const HistoryFile file =
      read_logs({"Dec 31 23:59:30 h1 job[1]: lock mail acquired\n"
                 "Jan  1 00:00:30 h1 job[1]: lock mail released\n",
                 "Jan  1 00:00:10 h2 job[1]: lock mail acquired\n"
                 "Jan  1 00:00:50 h2 job[1]: lock mail released\n"});
  EXPECT_EQ(file.history.at(2).time - file.history.at(0).time, std::chrono::seconds(40));
}

TEST(CheckEvents, FailedReleaseDoesNotEndTheHold) {
  EXPECT_THAT(
      operations(read_logs({"10:00:00 w-1 acquired lock mail\n10:00:20 w-1 releasing lock mail\n"
                            "10:00:25 w-1 could not release lock mail: refused\n"
                            "10:00:40 w-2 acquired lock mail\n10:00:50 w-1 releasing lock mail\n"
                            "10:00:51 w-1 released lock mail\n10:00:55 w-2 released lock mail\n"})),
      ElementsAre("w-1 acquired mail", "w-2 acquired mail", "w-1 released mail",
                  "w-2 released mail"));
}

TEST(CheckEvents, UnnamedReleaseEndsTheOwnersOnlyHold) {
  EXPECT_THAT(
      operations(read_logs({"10:00:00 INFO acquired lock mail\n10:00:20 INFO lock released\n",
                            "10:00:30 INFO acquired lock mail\n10:00:40 INFO lock released\n"})),
      ElementsAre("a acquired mail", "a released mail", "b acquired mail", "b released mail"));
}

TEST(CheckEvents, UnnamedReleaseWithSeveralHoldsIsAmbiguous) {
  const std::string first =
      "10:00:00 acquired lock mail\n10:00:01 acquired lock bills\n10:00:02 lock released\n";
  const std::string next = "10:00:04 acquired lock mail\n10:00:06 released lock mail\n";
  expect_ambiguity("unnamed_release", read_logs({first, next}));
}

TEST(CheckEvents, OverlapOfNamedAndUnnamedLocksIsAmbiguous) {
  expect_ambiguity("unnamed_lock",
                   read_logs({"10:00:00 lock acquired\n10:00:50 lock released\n",
                              "10:00:40 acquired lock mail\n10:01:30 released lock mail\n"}));
}

TEST(CheckEvents, RestartOrUnknownWordingMayEndAHold) {
  const std::string acquired = "10:00:00 INFO acquired lock mail\n";
  const std::string next = "10:01:00 INFO acquired lock mail\n10:01:50 INFO released lock mail\n";
  expect_ambiguity("restarted_owner",
                   read_logs({acquired + "10:03:00 INFO Starting MailApplication\n", next}));
  const HistoryFile unknown =
      read_logs({acquired + "10:00:30 INFO lock mail is history\n10:05:00 INFO tick\n", next});
  EXPECT_THAT(unknown.advice, ElementsAre("--message", "drop: lock {key} is history"));
}

TEST(CheckEvents, AnAcquireCallSpansFromTheRequestToTheResult) {
  const HistoryFile file =
      read_logs({"10:00:01 w-1 waiting for lock x\n10:00:02 w-2 waiting for lock x\n"
                 "10:00:03 w-2 failed to acquire lock x\n10:00:04 w-1 acquired lock x\n"});
  std::vector<std::string> events;
  for (const Op& op : file.history)
    events.push_back(op.owner + " " + std::string(name_of(op.type)));
  EXPECT_THAT(events, ElementsAre("w-1 invoke", "w-2 invoke", "w-2 fail", "w-1 ok", "w-1 invoke",
                                  "w-1 info"));
}

TEST(CheckEvents, TwoAcquisitionsInARowAreAmbiguousUnlessTheLockIsReentrant) {
  const std::string log =
      "10:00:01 [main] acquired lock x\n10:00:02 [main] acquired lock x\n"
      "10:00:03 [main] released lock x\n10:00:04 [main] released lock x\n";
  expect_ambiguity("acquired_twice", read_logs({log}));
  EXPECT_THAT(read_logs({log}, {.reentrant = true}).ambiguities, IsEmpty());
}

TEST(CheckEvents, TwoReleasesInARowAreAmbiguous) {
  expect_ambiguity(
      "released_twice",
      read_logs(
          {"10:00:01 acquired lock x\n10:00:02 released lock x\n10:00:03 released lock x\n"}));
}

TEST(CheckEvents, ANumberThatChangesWithEachLineIsNotAProcessId) {
  EXPECT_THAT(
      operations(read_logs(
          {"10:00:01 17 INFO [t] acquired lock x\n10:00:02 58 INFO [t] released lock x\n"})),
      ElementsAre("t acquired x", "t released x"));
}

TEST(CheckEvents, AHolderThatRestartsHoldsTheLockOnlyUntilItsLastLineAboutIt) {
  const HistoryFile file =
      read_logs({"10:00:01 core: acquired lock, enabling active operation\n10:09:00 core: loading\n"
                 "10:09:01 core: entering standby mode\n",
                 "10:05:00 core: acquired lock, enabling active operation\n"});
  EXPECT_THAT(operations(file),
              ElementsAre("a acquired Vault active node", "a may have released Vault active node",
                          "b acquired Vault active node", "b may have released Vault active node"));
  EXPECT_THAT(file.ambiguities, testing::SizeIs(1));
}

TEST(CheckEvents, AFollowersLineAfterARestartDoesNotEndTheOldHold) {
  const HistoryFile file =
      read_logs({"10:15:00 I | raft: 8e became leader at term 2\n10:30:00 I | etcdmain: etcd "
                 "Version: 3.3.27\n"
                 "10:30:01 I | raft: 8e became follower at term 2\n",
                 "10:20:00 I | raft: c4 became leader at term 3\n10:40:00 I | raft: c4 became "
                 "follower at term 4\n"});
  EXPECT_EQ(operations(file).at(1), "a may have released etcd Raft leader");
  EXPECT_THAT(file.ambiguities, testing::SizeIs(1));
}

TEST(CheckEvents, AHoldWithoutAnAcquisitionStartsAfterItsOwnersLastLineAsAFollower) {
  const auto doubts = [](const std::string& second) {
    const std::string leads = " INFO: no action. I am (x), the leader with the lock\n";
    return read_logs({"10:00:00" + leads + "10:00:20 INFO: Demoting self (immediate-nolock)\n",
                      "10:00:" + second +
                          " INFO: no action. I am (y), a secondary, and following a leader "
                          "(x)\n10:00:40" +
                          leads})
        .ambiguities.size();
  };
  EXPECT_EQ(doubts("30"), 0u);
  EXPECT_EQ(doubts("10"), 1u);
}

TEST(CheckEvents, ARenewalByAnOwnerThatNeverAcquiredIsAmbiguous) {
  expect_ambiguity("renewed_by_another",
                   read_logs({"10:00:03 renewed lease mail\n",
                              "10:00:01 acquired lease mail\n10:00:05 released lease mail\n"}));
}

}  // namespace
}  // namespace lockstep
