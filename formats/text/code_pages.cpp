// uchardet detects the encodings for which it is reliable. A short log often has only a few
// non-ASCII words, and then its other answers are often wrong. Byte patterns decide those cases.
#include "formats/text/code_pages.hpp"

#include <iconv.h>
#include <uchardet/uchardet.h>

#include <algorithm>
#include <array>
#include <bitset>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"

namespace lockstep {
namespace {

constexpr std::size_t sample_bytes = 65536;

unsigned at(std::string_view bytes, std::size_t i) {
  return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0U;
}
bool within(unsigned byte, unsigned least, unsigned most) {
  return byte >= least && byte <= most;
}

bool is_mostly_utf8(std::string_view bytes) {
  std::size_t good = 0;
  std::size_t bad = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (at(bytes, i) < 0x80) continue;
    const std::size_t length = utf8_sequence_length(bytes, i);
    ++(length > 0 ? good : bad);
    if (length > 0) i += length - 1;
  }
  return good >= bad;
}

/// Returns the runs of bytes above 0x7F.
std::vector<std::string_view> high_words(std::string_view bytes) {
  std::vector<std::string_view> words;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const std::size_t begin = i;
    while (at(bytes, i) >= 0x80) ++i;
    if (i > begin) words.push_back(bytes.substr(begin, i - begin));
  }
  return words;
}

/// Looks for kana, which every Japanese sentence contains.
bool is_shift_jis(std::string_view bytes) {
  std::size_t all = 0;
  std::size_t kana = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const unsigned first = at(bytes, i);
    if (first < 0x80) continue;
    ++all;
    if (within(first, 0xA1, 0xDF)) continue;
    const unsigned second = at(bytes, ++i);
    if (!within(second, 0x40, 0xFC) || second == 0x7F) return false;
    if ((first == 0x82 && second >= 0x9F) || (first == 0x83 && second <= 0x96)) ++kana;
  }
  return kana * 5 >= all;
}

/// True if at least 90% of the words are in lower case, capitalized or in upper case. `lower` and
/// `upper` are the first bytes of the two ranges of 32 letters.
bool is_alphabet(const std::vector<std::string_view>& words, unsigned lower, unsigned upper) {
  std::size_t fitting = 0;
  for (const std::string_view word : words) {
    const auto is = [&](unsigned first, std::size_t from) {
      return std::all_of(word.begin() + static_cast<std::ptrdiff_t>(from), word.end(), [&](char c) {
        const auto byte = static_cast<unsigned char>(c);
        return within(byte, first, first + 0x1F) || byte == 0xB8 || byte == 0xB3 || byte == 0xBF;
      });
    };
    const bool begins = within(at(word, 0), upper, upper + 0x1F) || is(lower, 0);
    if (is(upper, 0) || (begins && is(lower, 1))) ++fitting;
  }
  return fitting * 10 >= words.size() * 9;
}

/// Guesses among the double-byte encodings of Chinese, Korean and Japanese (EUC). Returns an empty
/// name if the bytes fit none of them.
std::string_view detect_double_byte(std::string_view bytes) {
  std::size_t all = 0;
  std::size_t kana = 0;
  std::size_t hangul = 0;
  bool spaced = false;  // Korean has spaces between words, and Chinese does not
  std::size_t low = 0;  // second bytes below 0x7F, which are common in Big5
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const unsigned first = at(bytes, i);
    if (first < 0x80) continue;
    const unsigned second = at(bytes, ++i);
    if (first == 0x80 || second < 0x40) return {};
    spaced = spaced || (at(bytes, i + 1) == ' ' && at(bytes, i + 2) >= 0x80);
    ++all;
    if (first == 0xA4 || first == 0xA5) ++kana;
    if (within(first, 0xB0, 0xC8) && second >= 0xA1) ++hangul;
    if (second < 0x7F) ++low;
  }
  if (kana * 5 >= all * 2) return "EUC-JP";
  if (low * 4 >= all) return "BIG5";
  return hangul == all && spaced ? "CP949" : "GBK";
}

/// Returns the iconv name of uchardet's answer, or an empty name if that answer is not reliable.
std::string_view detect_with_uchardet(std::string_view bytes) {
  // uchardet also reports GB18030 for Big5, and ISO-8859-7 or MAC-CYRILLIC for other Cyrillic
  // encodings. It confuses the Latin encodings with each other.
  constexpr auto reliable = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"BIG5", "BIG5"},
      {"EUC-JP", "EUC-JP"},
      {"KOI8-R", "KOI8-R"},
      {"SHIFT_JIS", "CP932"},
      {"UHC", "CP949"},
      {"WINDOWS-1251", "CP1251"},
      {"WINDOWS-1253", "CP1253"},
  });
  // With fewer distinct non-ASCII bytes, it also reports KOI8-R for CP1251 and GBK.
  constexpr std::size_t min_distinct_bytes = 16;
  std::bitset<128> seen;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80) seen.set(byte - 0x80);
  }
  if (seen.count() < min_distinct_bytes) return {};
  const std::unique_ptr<uchardet, void (*)(uchardet_t)> detector(uchardet_new(), uchardet_delete);
  if (uchardet_handle_data(detector.get(), bytes.data(), bytes.size()) != 0) return {};
  uchardet_data_end(detector.get());
  const std::string_view answer = uchardet_get_charset(detector.get());
  for (const auto& [name, iconv_name] : reliable) {
    if (name == answer) return iconv_name;
  }
  return {};
}

std::string_view detect_by_byte_patterns(std::string_view bytes) {
  const std::vector<std::string_view> words = high_words(bytes);
  std::size_t high = 0;
  std::size_t among_latin = 0;  // bytes next to an ASCII letter, such as "ü" in "Müller"
  for (const std::string_view word : words) {
    high += word.size();
    const auto begin = static_cast<std::size_t>(word.data() - bytes.data());
    const auto letter = [&](std::size_t i) { return within(at(bytes, i) | 0x20, 'a', 'z'); };
    if (word.size() < 3 && ((begin > 0 && letter(begin - 1)) || letter(begin + word.size()))) {
      among_latin += word.size();
    }
  }
  if (high < 3) return "CP1252";  // too few bytes to decide
  if (is_shift_jis(bytes)) return "CP932";
  if (among_latin * 2 >= high) return "CP1252";
  if (is_alphabet(words, 0xE0, 0xC0)) return "CP1251";
  if (is_alphabet(words, 0xC0, 0xE0)) return "KOI8-R";
  const std::string_view asian = detect_double_byte(bytes);
  return asian.empty() ? "CP1252" : asian;
}

}  // namespace

std::string_view detect_code_page(std::string_view bytes) {
  bytes = bytes.substr(0, sample_bytes);
  if (is_mostly_utf8(bytes)) return {};
  const std::string_view detected = detect_with_uchardet(bytes);
  return detected.empty() ? detect_by_byte_patterns(bytes) : detected;
}

std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name) {
  const iconv_t converter = ::iconv_open("UTF-8", name.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
  std::string text;
  text.reserve(bytes.size() + bytes.size() / 2);
  std::array<char, 4096> buffer{};
  char* from = const_cast<char*>(bytes.data());  // iconv does not modify its input
  std::size_t left = bytes.size();
  while (left > 0) {
    char* to = buffer.data();
    std::size_t room = buffer.size();
    const std::size_t done = ::iconv(converter, &from, &left, &to, &room);
    const int error = errno;
    text.append(buffer.data(), buffer.size() - room);
    if (done != static_cast<std::size_t>(-1) || error == E2BIG) continue;
    append_code_point(text, 0xFFFD);
    ++from;
    --left;
  }
  ::iconv_close(converter);
  return text;
}

std::string from_windows_1252(std::string_view bytes) {
  // The code points of 0x80 to 0x9F (encoding.spec.whatwg.org/index-windows-1252.txt). All other
  // bytes are as in Latin-1.
  static constexpr std::array<std::uint16_t, 32> high_controls = {
      0x20AC, 0x81,   0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
      0x2039, 0x0152, 0x8D,   0x017D, 0x8F,   0x90,   0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
      0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x9D,   0x017E, 0x0178};
  std::string text;
  text.reserve(bytes.size() + bytes.size() / 8);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (const std::size_t length = utf8_sequence_length(bytes, i); length > 0) {
      text += bytes.substr(i, length);
      i += length - 1;
      continue;
    }
    const unsigned byte = at(bytes, i);
    append_code_point(text, within(byte, 0x80, 0x9F) ? high_controls[byte - 0x80] : byte);
  }
  return text;
}

}  // namespace lockstep
