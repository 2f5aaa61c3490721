#include "formats/text/unicode.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <vector>

namespace lockstep {
namespace {

/// True for spaces, punctuation, symbols and combining accents outside ASCII.
bool is_symbol(char32_t c) {
  return (c >= 0x80 && c < 0xC0) || c == 0xD7 || c == 0xF7 || (c >= 0x300 && c < 0x370) ||
         (c >= 0x2000 && c < 0x2C00) || (c >= 0x3000 && c < 0x3040) ||
         (c >= 0xFE00 && c < 0xFF10) || c >= 0x1F000;
}

/// Returns the letter in lower case and without its accents.
char32_t base_letter(char32_t letter) {
  // Kana and Hangul also decompose, but their parts are not accents.
  if (letter >= 0x3000) return letter;
  std::array<utf8proc_int32_t, 4> parts{};  // the longest canonical decomposition
  utf8proc_decompose_char(static_cast<utf8proc_int32_t>(letter), parts.data(), std::ssize(parts),
                          UTF8PROC_DECOMPOSE, nullptr);
  const auto lower = static_cast<char32_t>(utf8proc_tolower(parts[0]));
  // Unicode has no decomposition for these two letters.
  if (lower == U'ł') return 'l';
  return lower == U'ı' ? 'i' : lower;
}

}  // namespace

bool is_ascii(std::string_view bytes) {
  std::size_t i = 0;
  for (std::uint64_t word = 0; i + sizeof word <= bytes.size(); i += sizeof word) {
    std::memcpy(&word, bytes.data() + i, sizeof word);
    if ((word & 0x8080808080808080u) != 0) return false;
  }
  return std::ranges::all_of(bytes.substr(i), [](unsigned char byte) { return byte < 0x80; });
}

char32_t pop_code_point(std::string_view& text) {
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  utf8proc_int32_t code_point = 0;
  const utf8proc_ssize_t length = utf8proc_iterate(bytes, std::ssize(text), &code_point);
  text.remove_prefix(length > 0 ? static_cast<std::size_t>(length) : 1);
  return length > 0 ? static_cast<char32_t>(code_point) : bytes[0];
}

void append_code_point(std::string& text, char32_t code_point) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  const utf8proc_ssize_t length =
      utf8proc_encode_char(static_cast<utf8proc_int32_t>(code_point), bytes.data());
  text.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(length));
}

std::string compose_accents(std::string_view text) {
  std::vector<utf8proc_int32_t> code_points;
  while (!text.empty()) code_points.push_back(static_cast<utf8proc_int32_t>(pop_code_point(text)));
  // Unlike utf8proc_NFC, this does not decompose first, so all other characters stay unchanged.
  const utf8proc_ssize_t length =
      utf8proc_normalize_utf32(code_points.data(), std::ssize(code_points),
                               static_cast<utf8proc_option_t>(UTF8PROC_COMPOSE | UTF8PROC_STABLE));
  code_points.resize(static_cast<std::size_t>(length));
  std::string composed;
  for (const utf8proc_int32_t c : code_points)
    append_code_point(composed, static_cast<char32_t>(c));
  return composed;
}

std::string fold_word(std::string_view text) {
  std::string folded;
  while (!text.empty()) {
    const char c = text.front();
    if (static_cast<unsigned char>(c) < 0x80) {
      text.remove_prefix(1);
      if (c >= 'A' && c <= 'Z') folded += static_cast<char>(c - 'A' + 'a');
      if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) folded += c;
    } else if (const char32_t letter = pop_code_point(text); !is_symbol(letter)) {
      append_code_point(folded, base_letter(letter));
    }
  }
  return folded;
}

}  // namespace lockstep
