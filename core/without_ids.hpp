#pragma once
// Makes names equal that differ only in their IDs, such as wallet:1 and wallet:2.

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace lockstep {

/// Replaces each word that contains a digit with "?".
inline std::string without_ids(std::string_view text) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string shape;
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_in_word));
    const std::string_view part = word.empty() ? text.substr(0, 1) : word;
    shape += word.find_first_of("0123456789") != std::string_view::npos ? "?" : part;
    text.remove_prefix(part.size());
  }
  return shape;
}

}  // namespace lockstep
