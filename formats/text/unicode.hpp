#pragma once
// Letters of any script: "é" is one letter whether a file has it as one character or as an "e" and
// an accent, as macOS stores names; and a word is the same word in any case.

#include <string>
#include <string_view>

namespace lockstep {

/// Puts letters and the accents behind them together (the canonical composition of Unicode, NFC, of
/// Latin, Greek, Cyrillic, kana and Hangul).
std::string composed(std::string_view text);

/// The letters and digits of a word alone, small and without accents: "libere" of "Libéré".
std::string plain_word(std::string_view text);

/// Of the words of a protocol: letters beyond ASCII stay as they are.
inline std::string in_capitals(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

/// The next character of UTF-8, taken off the front. A byte that is none stands for itself.
char32_t take_character(std::string_view& text);
void append_character(std::string& text, char32_t character);

}  // namespace lockstep
