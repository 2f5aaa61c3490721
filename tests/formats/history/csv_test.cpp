#include "formats/history/csv.hpp"

#include <gtest/gtest.h>

#include "formats/history/detect.hpp"
#include "tests/formats/golden_messages.hpp"

namespace lockstep {
namespace {

std::string error_of(std::string_view text) {
  const FileResult<HistoryFile> file = read_history_csv(text);
  return file ? "" : to_text(file.error().at) + " " + file.error().text;
}

TEST(HistoryCsv, TheHeaderNamesTheColumns) {
  const FileResult<HistoryFile> file = read_history(
      "type,process,f,value,owner,token,time_ns,key\r\n"
      "invoke,0,acquire,,\"a, \"\"b\"\"\",,5,lock-1\r\n"
      "ok,0,acquire,,,7,9,lock-1\r\n");
  ASSERT_TRUE(file) << file.error().text;
  ASSERT_EQ(file->history.size(), 2u);
  EXPECT_EQ(file->history[0].owner, "a, \"b\"");
  EXPECT_EQ(file->history[0].key, "lock-1");
  EXPECT_EQ(nanos(file->history[0].time), 5);
  EXPECT_EQ(file->history[1].token, 7u);
  EXPECT_EQ(file->history[1].type, OpType::ok);
}

TEST(HistoryCsv, AValueIsNothingANumberAListOrText) {
  const FileResult<HistoryFile> file = read_history(
      "process,type,f,value\n"
      "0,invoke,cas,\"[1, 2]\"\n"
      "0,ok,cas,[1 2]\n"
      "0,invoke,write,-3\n"
      "0,ok,write,\n"
      "0,invoke,put,abc\n");
  ASSERT_TRUE(file) << file.error().text;
  EXPECT_EQ(file->history[0].value, file->history[1].value);
  EXPECT_EQ(file->history[2].value, OpValue{std::int64_t{-3}});
  EXPECT_EQ(file->history[3].value, OpValue{});
  EXPECT_EQ(file->history[4].value, OpValue{std::string("abc")});
}

TEST(HistoryCsv, TellsTheLineAndWhatWasExpected) {
  GoldenMessages messages;
  messages.expect_error_at("1:1", error_of("process,type\n"));
  messages.expect_error_at("2:1", error_of("process,type,f\n0,invoke\n"));
  messages.expect_error_at("3:3", error_of("process,type,f\n0,invoke,read\n0,fial,read\n"));
  messages.expect_error_at("2:10", error_of("process,type,f\n0,invoke,\"read\n"));
  messages.expect_error_at("2:14", error_of("process,type,f,value\n0,invoke,cas,[1\n"));
}

TEST(HistoryCsv, OtherColumnsArePassedOverAndTold) {
  GoldenMessages messages;
  const FileResult<HistoryFile> file = read_history("process,type,f,tokn\n0,invoke,acquire,3\n");
  ASSERT_TRUE(file) << file.error().text;
  messages.expect_one_note(file->notes);
}

TEST(HistoryCsv, SpreadsheetsHaveWaysOfTheirOwn) {
  const FileResult<HistoryFile> plain = read_history("process,type,f\n0,invoke,acquire\n");
  ASSERT_TRUE(plain);
  for (const std::string_view text :
       {"process;type;f\r\n0;invoke;acquire\r\n", "Process\tType\tF\n0\tinvoke\tacquire\n",
        "process, type, f\n0, invoke, acquire\n",
        "The night of the 4th\n\nprocess,type,f\n0,invoke,acquire\n,,\n",
        "f,process,type\nacquire,0.0,INVOKE\n",
        "process | type | f\n---|---|---\n0 | invoke | acquire\n"}) {
    const FileResult<HistoryFile> file = read_history(text);
    ASSERT_TRUE(file) << text << file.error().text;
    EXPECT_EQ(file->history, plain->history) << text;
  }
}

TEST(HistoryCsv, ANameIsAProcessAndItsOwner) {
  const FileResult<HistoryFile> file =
      read_history("worker,type,f\napi-1,invoke,acquire\napi-2,invoke,acquire\n");
  ASSERT_TRUE(file) << file.error().text;
  EXPECT_NE(file->history[0].process, file->history[1].process);
  EXPECT_EQ(file->history[1].owner, "api-2");
}

}  // namespace
}  // namespace lockstep
