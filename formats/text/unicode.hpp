#pragma once
// Unicode normalization, so that names and keywords compare equal however a file encodes them.
// This uses utf8proc, which the playground does not have. Its code uses formats/text/utf8.hpp.

#include <string>
#include <string_view>

namespace lockstep {

bool is_ascii(std::string_view bytes);

/// Combines each letter with the accents that follow it (the composition step of NFC). macOS, for
/// example, stores "é" as an "e" and an accent.
std::string compose_accents(std::string_view text);

/// Returns only the letters and digits, in lower case and without accents: "Libéré" gives "libere".
std::string fold_word(std::string_view text);

/// Converts ASCII letters to upper case, as protocol keywords need. Other bytes stay unchanged.
inline std::string ascii_upper(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

/// Removes the first UTF-8 character from `text`, which must not be empty, and returns it. An
/// invalid byte is read as Latin-1.
char32_t pop_code_point(std::string_view& text);
void append_code_point(std::string& text, char32_t code_point);

}  // namespace lockstep
