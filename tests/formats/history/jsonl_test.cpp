#include "formats/history/jsonl.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "tests/formats/golden_messages.hpp"
#include "tests/formats/random_data.hpp"

namespace lockstep {
namespace {

FileError jsonl_error(std::string_view text) {
  const FileResult<HistoryFile> file = read_history_jsonl(text);
  return file ? FileError{} : file.error();
}

RC_GTEST_PROP(HistoryJsonl, WhatIsWrittenIsReadBack, ()) {
  const History history = any_history();
  const FileResult<HistoryFile> file = read_history_jsonl(write_history_jsonl(history));
  RC_ASSERT(file.has_value());
  RC_ASSERT(file->history == history);
}

TEST(HistoryJsonl, BeginsWithItsSchemaVersionAndLeavesOutWhatIsNotThere) {
  Op op;
  op.time = WorldTime(12500ns);
  op.f = "acquire";
  op.key = "lock-1";
  EXPECT_EQ(write_history_jsonl({op}),
            "{\"format\":\"lockstep-history\",\"schema_version\":1}\n"
            "{\"index\":0,\"time_ns\":12500,\"process\":0,\"type\":\"invoke\",\"f\":\"acquire\","
            "\"key\":\"lock-1\"}\n");
}

TEST(HistoryJsonl, AListWithoutHeaderIsReadToo) {
  const auto file = read_history_jsonl("\n{\"process\":3,\"type\":\"ok\",\"f\":\"read\"}");
  ASSERT_TRUE(file);
  ASSERT_EQ(file->history.size(), 1u);
  EXPECT_EQ(file->places[0], (Place{2, 1, 1}));
}

TEST(HistoryJsonl, ATypoIsNamedWithItsPlaceAndTheNearestName) {
  GoldenMessages messages;
  const FileError error = jsonl_error(R"({"process":0,"type":"invok","f":"read"})");
  EXPECT_EQ(to_text(error.at), "1:21");
  messages.add(error.text);
  messages.add(error.advice);
}

TEST(HistoryJsonl, AMissingFieldIsNamedWithTheOneThatIsNear) {
  GoldenMessages messages;
  const FileError error = jsonl_error("{\"porcess\":0,\"type\":\"invoke\",\"f\":\"read\"}");
  EXPECT_EQ(to_text(error.at), "1:2");
  messages.add(error.advice);
}

TEST(HistoryJsonl, ObjectsMayBeIndentedOrInAList) {
  const std::string one = "{\n  \"process\": 3,\n  \"type\": \"ok\",\n  \"f\": \"read\"\n}";
  for (const std::string& text : {one, "[" + one + "]", "[\n" + one + "\n]\n",
                                  "{\"name\": \"x\",\n\"history\": [" + one + "]\n}"}) {
    const auto file = read_history_jsonl(text);
    ASSERT_TRUE(file) << text << file.error().text;
    ASSERT_EQ(file->history.size(), 1u);
    EXPECT_EQ(file->history[0].process, 3);
  }
}

TEST(HistoryJsonl, OtherFieldsArePassedOverAndTold) {
  GoldenMessages messages;
  const auto file = read_history_jsonl(R"({"process":0,"type":"ok","f":"read","mood":"x"})");
  ASSERT_TRUE(file) << file.error().text;
  messages.expect_one_note(file->notes);
}

TEST(HistoryJsonl, WrongTypesAndMissingFieldsArePlaced) {
  GoldenMessages messages;
  EXPECT_EQ(to_text(jsonl_error("{\"process\":0,\"type\":\"invok\",\"f\":\"r\"}").at), "1:21");
  EXPECT_EQ(to_text(jsonl_error("{\"process\":0,\"type\":\"ok\",\"f\":\"r\",\"token\":-1}").at),
            "1:42");
  messages.add(jsonl_error("{\"process\":0,\"type\":\"ok\"}").text);
}

TEST(HistoryJsonl, ABrokenLineIsNamedByLineAndColumn) {
  const FileError error =
      jsonl_error("{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n{\"process\":0,]\n");
  EXPECT_EQ(to_text(error.at), "2:14");
}

TEST(HistoryJsonl, AnotherSchemaVersionIsRefused) {
  GoldenMessages messages;
  messages.add(jsonl_error("{\"format\":\"lockstep-history\",\"schema_version\":2}").text);
}

TEST(HistoryJsonl, DeepNestingIsRefusedAndNotFollowed) {
  GoldenMessages messages;
  const std::string deep =
      "{\"process\":0,\"type\":\"ok\",\"f\":\"r\",\"value\":" + std::string(100'000, '[') +
      std::string(100'000, ']') + "}";
  messages.add(jsonl_error(deep).text);
}

TEST(HistoryJsonl, BytesThatAreNotUtf8AreReplacedWhenWritten) {
  Op op;
  op.f = "read";
  op.error = "a\xff";
  const auto file = read_history_jsonl(write_history_jsonl({op}));
  ASSERT_TRUE(file);
  EXPECT_EQ(file->history[0].error, "a\xEF\xBF\xBD");
}

}  // namespace
}  // namespace lockstep
