#pragma once
// Detects and converts legacy encodings (code pages).

#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// Guesses the encoding from 64 KiB around the first non-ASCII byte, and returns its iconv name,
/// such as "KOI8-R". Returns an empty name for UTF-8 and for Windows-1252, which `decode_text`
/// reads character by character.
std::string detect_code_page(std::string_view bytes);

/// Converts to UTF-8, and replaces invalid bytes with U+FFFD. Returns nothing if iconv does not
/// know the encoding.
std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name);

}  // namespace lockstep
