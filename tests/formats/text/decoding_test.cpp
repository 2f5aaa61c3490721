#include "formats/text/decoding.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

std::string utf16(std::string_view text, bool little, bool mark) {
  std::string bytes;
  if (mark) bytes = little ? "\xFF\xFE" : "\xFE\xFF";
  for (const char c : text) {
    bytes += little ? c : '\0';
    bytes += little ? '\0' : c;
  }
  return bytes;
}

TEST(Decoding, NormalizedUtf8IsUnchanged) {
  EXPECT_FALSE(decode_text("process,type,f\n0,invoke,acquire\n"));
  EXPECT_FALSE(
      decode_text("Gr\xC3\xB6\xC3\x9F"
                  "e\n"));
  EXPECT_FALSE(decode_text(""));
}

TEST(Decoding, ReadsUtf8Utf16AndWindows1252) {
  const std::string text = "process,type,f\n0,invoke,acquire\n";
  EXPECT_EQ(decode_text("\xEF\xBB\xBF" + text), text);
  for (const bool little : {true, false}) {
    for (const bool mark : {true, false}) EXPECT_EQ(decode_text(utf16(text, little, mark)), text);
  }
  EXPECT_EQ(decode_text("M\xFCller \x80\n"), "M\xC3\xBCller \xE2\x82\xAC\n");
}

TEST(Decoding, RemovesColorCodesAndCodeFences) {
  EXPECT_EQ(decode_text("\x1b[32mINFO\x1b[0m locked\n"), "INFO locked\n");
  EXPECT_EQ(decode_text("a\rb\r"), "a\nb\n");
  EXPECT_EQ(decode_text("```log\na b\n```\n"), "      \na b\n    ");
}

TEST(Decoding, ALogStartsWithLinesOfWords) {
  EXPECT_TRUE(starts_like_log("10:15:02 api-1 locked orders\n"));
  EXPECT_FALSE(starts_like_log("hello"));
  EXPECT_FALSE(starts_like_log(std::string_view("\0 \0", 3)));
}

}  // namespace
}  // namespace lockstep
