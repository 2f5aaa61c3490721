#include "formats/text/decoding.hpp"

#include <gtest/gtest.h>
#include <iconv.h>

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

/// Two lines of a log, as a program with this encoding writes them.
std::string log_with(const std::string& words, const char* encoding = "UTF-8") {
  std::string text = "10:15:02 web-1 " + words + " C:\\locks\n10:15:03 web-2 " + words + "\n";
  std::string bytes(4 * text.size(), '\0');
  char* from = text.data();
  char* to = bytes.data();
  std::size_t left = text.size();
  std::size_t room = bytes.size();
  const iconv_t converter = ::iconv_open(encoding, "UTF-8");
  EXPECT_EQ(::iconv(converter, &from, &left, &to, &room), 0u) << encoding;
  ::iconv_close(converter);
  return bytes.substr(0, bytes.size() - room);
}

TEST(Decoding, DetectsTheEncodingOfAShortLog) {
  for (const auto& [words, encoding] :
       {std::pair("блокировка получена", "CP1251"), std::pair("блокировка получена", "KOI8-R"),
        std::pair("блокировка получена", "CP866"), std::pair("ロックを取得しました", "CP932"),
        std::pair("ロックを取得しました", "EUC-JP"), std::pair("获取锁成功", "GBK"),
        std::pair("取得鎖成功", "BIG5"), std::pair("잠금을 획득했습니다", "CP949"),
        std::pair("blokada założona, błąd", "CP1250"),
        std::pair("kilit alındı, işlem başladı", "CP1254"), std::pair("блокировка 😀", "UTF-16"),
        std::pair("захват", "UTF-16BE")})
    EXPECT_EQ(decode_text(log_with(words, encoding)), log_with(words)) << encoding;
}

TEST(Decoding, OneAccentedNameIsWindows1252) {
  for (const char* name : {"José", "João", "Peña", "Zoë", "Søren", "già", "5µs", "l’ordre"})
    EXPECT_EQ(decode_text(log_with(name, "CP1252")), log_with(name));
}

TEST(Decoding, ANamedEncodingWinsOverDetection) {
  EXPECT_EQ(decode_text("\xBB\xF1\xB3\xCC\n", "GBK"), "获程\n");
  EXPECT_EQ(decode_text("\xBB\xF1\xB3\xCC\n", "CP1252"), "»ñ³Ì\n");
}

TEST(Decoding, DetectsAnEncodingThatShowsOnlyLateInTheFile) {
  const std::string ascii(200'000, '\n');
  EXPECT_TRUE(decode_text(ascii + log_with("блокировка получена", "CP1251")) ==
              ascii + log_with("блокировка получена"));
}

TEST(Decoding, ANameIsTheSameInALogThatMixesUtf8AndWindows1252) {
  EXPECT_EQ(decode_text(log_with("André", "CP1252") + "André\n"), log_with("André") + "André\n");
}

TEST(Decoding, AHalfCharacterDoesNotChangeTheRestOfTheFile) {
  EXPECT_EQ(decode_text("захват \xD0\nзахват\n"), "захват Ð\nзахват\n");
  EXPECT_EQ(decode_text(utf16("a", true, true) + "\x3D\xD8" + utf16("bc", true, false)),
            "a\uFFFDbc");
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
