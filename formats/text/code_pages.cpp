// Each script leaves its own pattern of bytes above 0x7F.
#include "formats/text/code_pages.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <vector>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::size_t seen_bytes = 65536;

unsigned at(std::string_view bytes, std::size_t i) {
  return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0U;
}
bool within(unsigned byte, unsigned least, unsigned most) {
  return byte >= least && byte <= most;
}

/// How long the character of UTF-8 is that begins here; 0 where none does.
std::size_t utf8_length(std::string_view bytes, std::size_t i) {
  const unsigned first = at(bytes, i);
  const std::size_t size = within(first, 0xC2, 0xDF)   ? 2
                           : within(first, 0xE0, 0xEF) ? 3
                           : within(first, 0xF0, 0xF4) ? 4
                                                       : 0;
  for (std::size_t j = 1; j < size; ++j) {
    if ((at(bytes, i + j) & 0xC0) != 0x80) return 0;
  }
  // Nothing is longer than it must be, and halves of UTF-16 and what is beyond it are no
  // characters.
  const unsigned second = at(bytes, i + 1);
  const bool fits = (first != 0xE0 || second >= 0xA0) && (first != 0xED || second < 0xA0) &&
                    (first != 0xF0 || second >= 0x90) && (first != 0xF4 || second < 0x90);
  return fits ? size : 0;
}

bool is_mostly_utf8(std::string_view bytes) {
  std::size_t good = 0;
  std::size_t bad = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (at(bytes, i) < 0x80) continue;
    const std::size_t length = utf8_length(bytes, i);
    ++(length > 0 ? good : bad);
    if (length > 0) i += length - 1;
  }
  return good >= bad;
}

/// Words of bytes above 0x7F, without what stands between them.
std::vector<std::string_view> high_words(std::string_view bytes) {
  std::vector<std::string_view> words;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const std::size_t begin = i;
    while (at(bytes, i) >= 0x80) ++i;
    if (i > begin) words.push_back(bytes.substr(begin, i - begin));
  }
  return words;
}

/// Kana stand in every Japanese sentence.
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

/// Words of small letters, the first of which may be a capital.
bool is_alphabet(const std::vector<std::string_view>& words, unsigned small, unsigned capital) {
  std::size_t fitting = 0;
  for (const std::string_view word : words) {
    const auto is = [&](unsigned first, std::size_t from) {
      return std::all_of(word.begin() + static_cast<std::ptrdiff_t>(from), word.end(), [&](char c) {
        const auto byte = static_cast<unsigned char>(c);
        return within(byte, first, first + 0x1F) || byte == 0xB8 || byte == 0xB3 || byte == 0xBF;
      });
    };
    const bool begins = within(at(word, 0), capital, capital + 0x1F) || is(small, 0);
    if (is(capital, 0) || (begins && is(small, 1))) ++fitting;
  }
  return fitting * 10 >= words.size() * 9;
}

/// Two bytes a character: Chinese, Korean, and Japanese as Unix had it.
std::string_view of_two_bytes(std::string_view bytes) {
  std::size_t all = 0;
  std::size_t kana = 0;
  std::size_t hangul = 0;
  bool spaced = false;  // Chinese has no blanks between words
  std::size_t low = 0;  // second bytes below 0x7F, which Big5 is full of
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

}  // namespace

std::string_view likely_code_page(std::string_view bytes) {
  bytes = bytes.substr(0, seen_bytes);
  if (is_mostly_utf8(bytes)) return {};
  const std::vector<std::string_view> words = high_words(bytes);
  if (words.empty()) return {};
  std::size_t high = 0;
  std::size_t among_latin = 0;  // "ü" in "Müller"
  for (const std::string_view word : words) {
    high += word.size();
    const auto begin = static_cast<std::size_t>(word.data() - bytes.data());
    const auto letter = [&](std::size_t i) { return within(at(bytes, i) | 0x20, 'a', 'z'); };
    if (word.size() < 3 && ((begin > 0 && letter(begin - 1)) || letter(begin + word.size()))) {
      among_latin += word.size();
    }
  }
  if (high < 3) return "CP1252";  // too little to tell
  if (is_shift_jis(bytes)) return "CP932";
  if (among_latin * 2 >= high) return "CP1252";
  if (is_alphabet(words, 0xE0, 0xC0)) return "CP1251";
  if (is_alphabet(words, 0xC0, 0xE0)) return "KOI8-R";
  const std::string_view asian = of_two_bytes(bytes);
  return asian.empty() ? "CP1252" : asian;
}

std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name) {
  const iconv_t table = ::iconv_open("UTF-8", name.c_str());
  if (reinterpret_cast<std::intptr_t>(table) == -1) return std::nullopt;
  std::string text;
  text.reserve(bytes.size() + bytes.size() / 2);
  std::array<char, 4096> piece{};
  char* from = const_cast<char*>(bytes.data());  // iconv does not write there
  std::size_t left = bytes.size();
  while (left > 0) {
    char* to = piece.data();
    std::size_t room = piece.size();
    const std::size_t done = ::iconv(table, &from, &left, &to, &room);
    const int problem = errno;
    text.append(piece.data(), piece.size() - room);
    if (done != static_cast<std::size_t>(-1) || problem == E2BIG) continue;
    append_character(text, 0xFFFD);
    ++from;
    --left;
  }
  ::iconv_close(table);
  return text;
}

std::string from_windows(std::string_view bytes) {
  // encoding.spec.whatwg.org/index-windows-1252.txt
  static constexpr std::array<std::uint16_t, 32> upper = {
      0x20AC, 0x81,   0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
      0x2039, 0x0152, 0x8D,   0x017D, 0x8F,   0x90,   0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
      0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x9D,   0x017E, 0x0178};
  std::string text;
  text.reserve(bytes.size() + bytes.size() / 8);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (const std::size_t length = utf8_length(bytes, i); length > 0) {
      text += bytes.substr(i, length);
      i += length - 1;
      continue;
    }
    const unsigned byte = at(bytes, i);
    append_character(text, within(byte, 0x80, 0x9F) ? upper[byte - 0x80] : byte);
  }
  return text;
}

}  // namespace lockstep
