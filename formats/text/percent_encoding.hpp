#pragma once
// The escapes of URLs (RFC 3986, section 2.1).

#include <fmt/core.h>

#include <cctype>
#include <charconv>
#include <string>
#include <string_view>

namespace lockstep {

/// A percent sign without two hexadecimal digits stays as it is.
inline std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

/// Encodes all bytes except for ASCII letters, digits, "-._~" and those in `kept`.
inline std::string percent_encoded(std::string_view text, std::string_view kept = {}) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_kept = (byte < 128 && std::isalnum(byte) != 0) || c == '-' || c == '.' ||
                         c == '_' || c == '~' || kept.find(c) != std::string_view::npos;
    encoded += is_kept ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return encoded;
}

}  // namespace lockstep
