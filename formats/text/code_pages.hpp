#pragma once
// Detects and converts legacy encodings (code pages).

#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// Guesses the encoding from the first 64 KiB, and returns its iconv name, such as "CP1251".
/// Returns an empty name if the text is mostly UTF-8.
std::string_view detect_code_page(std::string_view bytes);

/// Converts to UTF-8, and replaces invalid bytes with U+FFFD. Returns nothing if iconv does not
/// know the encoding.
std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name);

/// Converts Windows-1252 to UTF-8 without iconv. Valid UTF-8 sequences stay unchanged, because a
/// log can mix both encodings.
std::string from_windows_1252(std::string_view bytes);

}  // namespace lockstep
