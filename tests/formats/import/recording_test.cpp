#include "formats/import/recording.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/history/detect.hpp"
#include "tests/formats/golden_messages.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

HistoryFile normalized(std::string_view text, const RecordingOptions& options = {}) {
  FileResult<HistoryFile> file = read_recording(text, options);
  EXPECT_TRUE(file) << file.error().text;
  return file ? std::move(*file) : HistoryFile{};
}

std::vector<std::int64_t> times(const HistoryFile& file) {
  std::vector<std::int64_t> all;
  for (const Op& op : file.history) all.push_back(nanos(op.time));
  return all;
}

TEST(Recording, EventsAreSortedByTime) {
  GoldenMessages messages;
  const HistoryFile file = normalized(
      "process,type,f,time_ns\n"
      "0,invoke,acquire,1\n0,ok,acquire,5\n1,invoke,acquire,2\n1,ok,acquire,3\n");
  EXPECT_THAT(times(file), ElementsAre(1, 2, 3, 5));
  EXPECT_EQ(file.places[1].line, 4u);
  messages.expect_one_note(file.notes);
}

TEST(Recording, ANewestFirstFileIsReversed) {
  GoldenMessages messages;
  const HistoryFile file =
      normalized("process,type,f,time_ns\n0,ok,acquire,2\n0,invoke,acquire,1\n");
  EXPECT_THAT(times(file), ElementsAre(1, 2));
  messages.expect_one_note(file.notes);
}

TEST(Recording, RepliesWithoutCallsGetCallsAtTheSameTime) {
  const HistoryFile file = normalized("process,type,f,time_ns\n0,ok,acquire,1\n1,ok,acquire,2\n");
  ASSERT_EQ(file.history.size(), 4u);
  EXPECT_EQ(file.history[0].type, OpType::invoke);
  EXPECT_THAT(times(file), ElementsAre(1, 1, 2, 2));
}

TEST(Recording, UnixMillisecondsAreDetectedByTheirSize) {
  GoldenMessages messages;
  const std::string text = R"({"process":0,"type":"invoke","f":"acquire","time_ns":1764697260987})";
  EXPECT_THAT(times(normalized(text)), ElementsAre(1'764'697'260'987'000'000));
  messages.expect_one_note(normalized(text).notes);
  EXPECT_THAT(times(normalized(text, {.unit = 1})), ElementsAre(1'764'697'260'987));
}

TEST(Recording, ATryLockThatReturnedFalseFailed) {
  const HistoryFile file = normalized(
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"tryLock\"}\n"
      "{\"process\":0,\"type\":\"ok\",\"f\":\"tryLock\",\"value\":false}\n");
  EXPECT_EQ(file.history[1].type, OpType::fail);
  EXPECT_EQ(file.history[1].f, "acquire");
}

TEST(Recording, AQuotedNumberIsANumber) {
  GoldenMessages messages;
  const HistoryFile file = normalized(
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":83}\n"
      "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":\"83\"}\n");
  EXPECT_EQ(file.history[1].value, OpValue{std::int64_t{83}});
  messages.expect_one_note(file.notes);
}

TEST(Recording, ValuesThatCanOnlyBeKeyedAreSplit) {
  const HistoryFile file = normalized(
      "{:process 0 :type :invoke :f :acquire :value [:a nil]}\n"
      "{:process 0 :type :ok :f :acquire :value [:a nil]}\n");
  EXPECT_EQ(file.history[0].key, "a");
  const HistoryFile list = normalized("{:process 0 :type :invoke :f :cas :value [1 2]}");
  EXPECT_EQ(list.history[0].key, "") << "that may be a cas";
}

}  // namespace
}  // namespace lockstep
