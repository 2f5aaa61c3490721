// Tests the interpretations that depend on several lines of a log.
#include "formats/logs/heuristics/name_resolution.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/logs/date_inference.hpp"
#include "formats/logs/log_kinds.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Reads and merges the logs of hosts "a", "b" and so on.
LockLog merge_logs(const std::vector<std::string>& texts) {
  LockLog all;
  std::vector<std::string> names;
  for (const std::string& text : texts) {
    names.emplace_back(1, static_cast<char>('a' + names.size()));
    for (LockEvent event : read_lock_log(text).events) {
      if (event.host.empty() && texts.size() > 1) event.host = names.back();
      event.at.file = names.size() - 1;
      all.events.push_back(std::move(event));
    }
  }
  infer_dates(all, names);
  resolve_names(all);
  return all;
}

/// Lists the completed operations of the history: "a acquired mail", "b released mail".
std::vector<std::string> operations(LockLog log) {
  const FileResult<HistoryFile> file = lock_history(std::move(log));
  if (!file) return {file.error().text};
  std::vector<std::string> lines;
  for (const Op& op : file->history) {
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
      EXPECT_THAT(operations(merge_logs({log})), ElementsAre("a acquired mail", "a released mail"))
          << log;
    }
  }
}

std::vector<std::string> ambiguities_of(LockLog log) {
  return lock_history(std::move(log)).value().ambiguities;
}

/// Expects exactly one ambiguity, and compares its wording with a golden file.
void expect_ambiguity(const std::string& name, LockLog log) {
  const std::vector<std::string> found = ambiguities_of(std::move(log));
  ASSERT_THAT(found, testing::SizeIs(1));
  expect_golden("formats/logs/" + name, found[0] + "\n");
}

TEST(NameResolution, LockNameIsTheCommonPrefixOfAcquireAndRelease) {
  EXPECT_THAT(operations(merge_logs({"10:00:00 a-1 acquired lock orders finally\n"
                                     "10:00:05 a-1 released lock orders\n"})),
              ElementsAre("a-1 acquired orders", "a-1 released orders"));
}

TEST(NameResolution, ThreadsAreOwnersIfAllLinesNameTheSameSubject) {
  EXPECT_THAT(operations(merge_logs({"10:00:00 [web-a] INFO Scheduler acquired lock mail\n"
                                     "10:00:40 [web-b] INFO Scheduler acquired lock mail\n"
                                     "10:00:50 [web-a] INFO Scheduler released lock mail\n"
                                     "10:01:30 [web-b] INFO Scheduler released lock mail\n"})),
              ElementsAre("web-a acquired mail", "web-b acquired mail", "web-a released mail",
                          "web-b released mail"));
}

TEST(NameResolution, EventLoggedByEveryNodeCountsOnce) {
  const std::string first =
      "10:00:00 INFO Lock mail acquired by a\n10:00:50 INFO Lock mail released by a\n";
  const std::string second =
      "10:01:00 INFO Lock mail acquired by b\n10:01:50 INFO Lock mail released by b\n";
  EXPECT_THAT(
      operations(merge_logs({first + second, first + second})),
      ElementsAre("a acquired mail", "a released mail", "b acquired mail", "b released mail"));
}

TEST(NameResolution, TagThatMayNameTheLockIsAmbiguous) {
  const auto log = [](const std::string& tag, const std::string& minute) {
    return "10:0" + minute + ":00 [" + tag + "] lock acquired\n10:0" + minute + ":59 [" + tag +
           "] lock released\n";
  };
  expect_ambiguity("different_labels", merge_logs({log("stock", "1"), log("mail", "1")}));
  EXPECT_THAT(ambiguities_of(merge_logs({log("stock", "1"), log("mail", "3")})), IsEmpty());
}

TEST(NameResolution, ReadersShareALock) {
  const std::string log =
      "10:00:00 INFO acquired read lock mail\n10:00:09 INFO released read lock mail\n";
  EXPECT_THAT(operations(merge_logs({log, log})).front(), "a acquired mail (shared, a)");
}

TEST(NameResolution, DatesWithoutAYearRollOverInJanuary) {
  const LockLog log =
      merge_logs({"Dec 31 23:59:30 h1 job[1]: lock mail acquired\n"
                  "Jan  1 00:00:30 h1 job[1]: lock mail released\n",
                  "Jan  1 00:00:10 h2 job[1]: lock mail acquired\n"
                  "Jan  1 00:00:50 h2 job[1]: lock mail released\n"});
  EXPECT_EQ(log.events[2].time - log.events[0].time, std::chrono::seconds(40));
}

TEST(NameResolution, FailedReleaseDoesNotEndTheHold) {
  EXPECT_THAT(operations(merge_logs(
                  {"10:00:00 w-1 acquired lock mail\n10:00:20 w-1 releasing lock mail\n"
                   "10:00:25 w-1 could not release lock mail: refused\n"
                   "10:00:40 w-2 acquired lock mail\n10:00:50 w-1 releasing lock mail\n"
                   "10:00:51 w-1 released lock mail\n10:00:55 w-2 released lock mail\n"})),
              ElementsAre("w-1 acquired mail", "w-2 acquired mail", "w-1 released mail",
                          "w-2 released mail"));
}

TEST(NameResolution, UnnamedReleaseEndsTheOwnersOnlyHold) {
  EXPECT_THAT(
      operations(merge_logs({"10:00:00 INFO acquired lock mail\n10:00:20 INFO lock released\n",
                             "10:00:30 INFO acquired lock mail\n10:00:40 INFO lock released\n"})),
      ElementsAre("a acquired mail", "a released mail", "b acquired mail", "b released mail"));
}

TEST(NameResolution, UnnamedReleaseWithSeveralHoldsIsAmbiguous) {
  const std::string first =
      "10:00:00 acquired lock mail\n10:00:01 acquired lock bills\n10:00:02 lock released\n";
  const std::string next = "10:00:04 acquired lock mail\n10:00:06 released lock mail\n";
  expect_ambiguity("unnamed_release", merge_logs({first, next}));
}

TEST(NameResolution, OverlapOfNamedAndUnnamedLocksIsAmbiguous) {
  expect_ambiguity("unnamed_lock",
                   merge_logs({"10:00:00 lock acquired\n10:00:50 lock released\n",
                               "10:00:40 acquired lock mail\n10:01:30 released lock mail\n"}));
}

TEST(NameResolution, RestartOrUnknownWordingMayEndAHold) {
  const std::string acquired = "10:00:00 INFO acquired lock mail\n";
  const std::string next = "10:01:00 INFO acquired lock mail\n10:01:50 INFO released lock mail\n";
  expect_ambiguity("restarted_owner",
                   merge_logs({acquired + "10:03:00 INFO Starting MailApplication\n", next}));
  expect_ambiguity(
      "unknown_release_wording",
      merge_logs({acquired + "10:00:30 INFO lock mail is history\n10:05:00 INFO tick\n", next}));
}

}  // namespace
}  // namespace lockstep
