// A missing field is inferred from other events, or the error names the option that provides it.
#include "formats/import/event_gaps.hpp"

#include <gtest/gtest.h>

#include "formats/history/csv.hpp"
#include "tests/formats/golden_messages.hpp"

namespace lockstep {
namespace {

HistoryFile filled(const std::string& table, const GapOptions& options = {}) {
  FileResult<HistoryFile> file = read_history_csv(table);
  if (!file) throw std::runtime_error(file.error().text);
  if (const auto done = fill_gaps(*file, options); !done) {
    throw std::runtime_error(done.error().text + "; " + done.error().advice);
  }
  return std::move(*file);
}

std::string types_of(const HistoryFile& file) {
  std::string types;
  for (const Op& op : file.history) types += std::string(name_of(op.type)) + " ";
  return types;
}

TEST(EventGaps, TranslatedTypesAreRecognized) {
  EXPECT_EQ(types_of(filled("process,type,f\n1,Aufruf,acquire\n1,erfolgreich,acquire\n")),
            "invoke ok ");
  EXPECT_EQ(types_of(filled("process,type,f\n1,请求,acquire\n1,失败,acquire\n")), "invoke fail ");
}

TEST(EventGaps, AnUnknownTypeIsInvokeIfNoCallIsOpen) {
  GoldenMessages messages;
  const HistoryFile file =
      filled("process,type,f\n1,zark,acquire\n2,zark,acquire\n1,ok,acquire\n2,fail,acquire\n");
  EXPECT_EQ(types_of(file), "invoke invoke ok fail ");
  messages.expect_one_note(file.notes);
}

TEST(EventGaps, AnUnknownReplyIsOkIfItsLockIsReleasedLater) {
  GoldenMessages messages;
  const std::string taken = "process,type,f\n1,invoke,acquire\n1,zark,acquire\n";
  EXPECT_EQ(types_of(filled(taken + "1,invoke,release\n1,ok,release\n")), "invoke ok invoke ok ");
  try {
    filled(taken);
    FAIL() << "the meaning of zark cannot be inferred";
  } catch (const std::runtime_error& error) {
    messages.add(error.what());
  }
  EXPECT_EQ(types_of(filled(taken, {.words = {{"zark", "fail"}}})), "invoke fail ");
}

TEST(EventGaps, WithoutTypesAnUnreleasedAcquireIsInfo) {
  EXPECT_EQ(types_of(filled("process,f,key\n1,acquire,a\n1,acquire,a\n1,release,a\n1,release,a\n"
                            "2,acquire,a\n2,acquire,a\n")),
            "invoke ok invoke ok invoke info ");
  EXPECT_EQ(types_of(filled("process,f,key\n1,acquire,a\n1,release,a\n")), "ok ok ");
}

TEST(EventGaps, AMissingProcessIsInferredFromTheOwnerOrTheOpenCall) {
  EXPECT_EQ(
      filled("process,type,f,owner\n7,invoke,acquire,a\n#REF!,ok,acquire,a\n").history[1].process,
      7);
  EXPECT_EQ(filled("process,type,f\n7,invoke,acquire\nNaN,ok,acquire\n").history[1].process, 7);
  EXPECT_EQ(filled("process,type,f\n,invoke,acquire\n7,ok,acquire\n").history[0].process, 7);
  EXPECT_THROW(filled("process,type,f\n7,invoke,acquire\n8,invoke,acquire\n,ok,acquire\n"),
               std::runtime_error);
}

TEST(EventGaps, AMissingTimeIsCopiedFromThePreviousEvent) {
  const HistoryFile file = filled(
      "time_ns,process,type,f\n5,1,invoke,acquire\nn/a,1,ok,acquire\nabout 9,1,invoke,release\n");
  EXPECT_EQ(nanos(file.history[1].time), 5);
  EXPECT_EQ(nanos(file.history[2].time), 9);
}

TEST(EventGaps, OneUnambiguousDateDecidesTheOrderForAll) {
  const std::string head = "time,process,type,f\n";
  const std::string early = "04/12/2026 10:00:00,1,invoke,acquire\n";
  const auto month_of = [&](const std::string& table, const GapOptions& options) {
    return format_timestamp(nanos(filled(table, options).history[0].time)).substr(0, 10);
  };
  EXPECT_EQ(month_of(head + early, {}), "2026-04-12");
  EXPECT_EQ(month_of(head + early + "13/12/2026 10:00:00,1,ok,acquire\n", {}), "2026-12-04");
  EXPECT_EQ(month_of(head + early, {.day_first = true}), "2026-12-04");
}

}  // namespace
}  // namespace lockstep
