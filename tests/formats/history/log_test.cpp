#include "formats/history/log.hpp"

#include <gtest/gtest.h>

#include "formats/history/detect.hpp"
#include "tests/formats/golden_messages.hpp"

namespace lockstep {
namespace {

std::string error_of(std::string_view text) {
  const FileResult<HistoryFile> file = read_history_log(text);
  return file ? "" : to_text(file.error().at) + " " + file.error().text;
}

TEST(HistoryLog, ReadsAnOperationALine) {
  const FileResult<HistoryFile> clean = read_history(
      "INFO  jepsen.core - Running test\n"
      "INFO  jepsen.util - 3\t:invoke\t:cas\t[1 2]\n"
      "INFO  jepsen.util - :nemesis\t:info\t:start\t\"cut\"\n"
      "WARN  other.thing - slow\n"
      "INFO  jepsen.util - 3\t:ok\t:cas\t[1 2]\n");
  ASSERT_TRUE(clean) << clean.error().text;
  ASSERT_EQ(clean->history.size(), 3u);
  const Op& call = clean->history[0];
  EXPECT_EQ(call.process, 3);
  EXPECT_EQ(call.f, "cas");
  EXPECT_EQ(call.value,
            (OpValue{OpValue::List{OpValue{std::int64_t{1}}, OpValue{std::int64_t{2}}}}));
  EXPECT_EQ(clean->history[1].process, nemesis_process);
  EXPECT_EQ(clean->places[2].line, 5u);
}

TEST(HistoryLog, AKeywordAfterAReplyIsItsError) {
  const FileResult<HistoryFile> file = read_history(
      "INFO  jepsen.util - 0 :invoke :write 4\n"
      "INFO  jepsen.util - 0 :info :write :timed-out\n");
  ASSERT_TRUE(file) << file.error().text;
  EXPECT_EQ(file->history[1].type, OpType::info);
  EXPECT_EQ(file->history[1].error, "timed-out");
  EXPECT_EQ(file->history[1].value, OpValue{});
}

TEST(HistoryLog, EveryFormThatJepsensLogHasHadIsRead) {
  const FileResult<HistoryFile> dated = read_history(
      "2025-06-23 13:09:51,120{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n"
      "{:concurrency 2,\n :name \"register\"}\n"
      "2025-06-23 13:09:52,409{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "
      "0\t:invoke\t:read\tnil\n");
  ASSERT_TRUE(dated) << dated.error().text;
  ASSERT_EQ(dated->history.size(), 1u);
  EXPECT_EQ(nanos(dated->history[0].time), 1'750'684'192'409'000'000);
  const FileResult<HistoryFile> bare =
      read_history("0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tindeterminate: shut down\n");
  ASSERT_TRUE(bare) << bare.error().text;
  EXPECT_EQ(bare->history[1].error, "indeterminate: shut down");
}

TEST(HistoryLog, TellsTheLineAndWhatWasExpected) {
  GoldenMessages messages;
  const std::string good = "INFO  jepsen.util - 0 :invoke :read nil\n";
  messages.expect_error_at("2:23", error_of(good + "INFO  jepsen.util - 0 :done :read nil\n"));
  messages.expect_error_at("2:21", error_of(good + "INFO  jepsen.util - x :ok :read nil\n"));
  messages.expect_error_at("2:21", error_of(good + "INFO  jepsen.util - 0 :ok\n"));
}

}  // namespace
}  // namespace lockstep
