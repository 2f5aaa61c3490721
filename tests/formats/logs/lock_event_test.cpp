// Tests the conversion of lock events to the operations of a history.
#include "formats/logs/lock_event.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

LockEvent event(int at, const std::string& who, LockAct act) {
  return {.act = act,
          .time = WorldTime(Duration(at)),
          .who = who,
          .key = "x",
          .at = Place{static_cast<std::size_t>(at), 1, 0}};
}

std::string operations(std::vector<LockEvent> events) {
  const FileResult<HistoryFile> file = lock_history({std::move(events)});
  if (!file) return file.error().text;
  std::string text;
  for (const Op& op : file->history) {
    text += op.owner + " " + std::string(name_of(op.type)) + " " + op.f + "\n";
  }
  return text;
}

TEST(LockEvent, EachLineIsAnOperation) {
  EXPECT_EQ(operations({event(1, "a", LockAct::acquired), event(2, "a", LockAct::released)}),
            "a invoke acquire\na ok acquire\na invoke release\na ok release\n");
}

TEST(LockEvent, AcquireCallSpansFromRequestToResult) {
  EXPECT_THAT(
      operations({event(1, "a", LockAct::requested), event(2, "b", LockAct::requested),
                  event(3, "b", LockAct::refused), event(4, "a", LockAct::acquired)}),
      testing::StartsWith("a invoke acquire\nb invoke acquire\nb fail acquire\na ok acquire\n"));
}

TEST(LockEvent, UnloggedReleaseIsIndeterminate) {
  EXPECT_EQ(operations({event(1, "a", LockAct::acquired), event(5, "b", LockAct::acquired)}),
            "a invoke acquire\na ok acquire\na invoke release\na info release\n"
            "b invoke acquire\nb ok acquire\nb invoke release\nb info release\n");
}

TEST(LockEvent, ReleasingAndReleasedAreOneRelease) {
  EXPECT_EQ(operations({event(1, "a", LockAct::acquired), event(2, "a", LockAct::released),
                        event(3, "a", LockAct::released)}),
            "a invoke acquire\na ok acquire\na invoke release\na ok release\n");
}

TEST(LockEvent, SecondHandEventsAreIgnored) {
  std::vector<LockEvent> events = {event(1, "", LockAct::acquired),
                                   event(2, "api-1", LockAct::acquired),
                                   event(3, "", LockAct::released)};
  events[0].host = events[2].host = "api-1";
  events[1].host = "api-2";
  EXPECT_EQ(operations(events),
            "api-1 invoke acquire\napi-1 ok acquire\napi-1 invoke release\napi-1 ok release\n");
}

TEST(LockEvent, OverlappingAcquisitionsWithoutOwnersAreAnError) {
  const FileResult<HistoryFile> file =
      lock_history({{event(1, "", LockAct::acquired), event(2, "", LockAct::acquired)}});
  ASSERT_FALSE(file);
  EXPECT_EQ(file.error().at.line, 2u);
  expect_golden("formats/logs/no_owner_error", file.error().text + "\n");
}

}  // namespace
}  // namespace lockstep
