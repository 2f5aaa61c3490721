#include "formats/text/blank_lines.hpp"

#include <gtest/gtest.h>

#include "formats/history/detect.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {
namespace {

std::string thousand_blank_lines() {
  std::string text;
  for (int i = 0; i < 250; ++i) text += "\n\r\n  \n\t\r\n";
  return text;
}

TEST(BlankLines, ALongRunIsSkippedAndLaterLinesKeepTheirPlace) {
  const std::string text = "a\n" + thousand_blank_lines() + "  b\n" + thousand_blank_lines();
  std::vector<PlacedText> seen;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) seen.push_back(*line);
  EXPECT_LT(seen.size(), 30U);
  const auto b = std::ranges::find(seen, "  b", &PlacedText::text);
  ASSERT_NE(b, seen.end());
  EXPECT_EQ(b->at, (Place{1002, 1, text.find("  b")}));
  EXPECT_EQ(seen.back().at.line, 2002U);  // readers of long files count lines by the last one
}

TEST(BlankLines, MoveTheOperationsOfEveryFormatAndReserveNoMemory) {
  const std::vector<std::pair<std::string, std::string>> histories = {
      {R"({"process":1,"type":"invoke","f":"acquire"})",
       R"({"process":1,"type":"ok","f":"acquire"})"},
      {"process,type,f\n1,invoke,acquire", "1,ok,acquire"},
      {"1\t:invoke\t:acquire\tnil", "1\t:ok\t:acquire\tnil"}};
  for (const auto& [call, reply] : histories) {
    std::string text = call + "\n" + thousand_blank_lines();
    text += reply;
    const FileResult<HistoryFile> file = read_history(text);
    ASSERT_TRUE(file) << call;
    ASSERT_EQ(file->places.size(), 2U) << call;
    EXPECT_EQ(file->places[1].line, file->places[0].line + 1001) << call;
    EXPECT_EQ(file->places[1].byte, text.size() - reply.size()) << call;
    EXPECT_LT(file->history.capacity(), 10U) << call;
  }
}

}  // namespace
}  // namespace lockstep
