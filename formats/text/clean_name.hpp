#pragma once
// Removes the markup and punctuation that surround a word copied from a web page or a chat. It is
// not for the names of locks and owners, because it would merge different ones.

#include <algorithm>
#include <string>
#include <string_view>

namespace lockstep {

/// Returns "orders" for " orders ", "orders.", "**orders**" and "<b>orders</b>&nbsp;". Drops
/// everything after a tab or line break. The result points into `text` or into `copy`.
std::string_view clean_name(std::string_view text, std::string& copy);

/// Removes HTML tags, and decodes the most common entities.
std::string without_tags(std::string_view text);
inline bool has_tags(std::string_view text) {
  return text.find("</") != std::string_view::npos || text.find("/>") != std::string_view::npos;
}

/// A fast test that is true only if clean_name would return the name unchanged.
inline bool is_clean_name(std::string_view name) {
  const auto edge = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
  };
  const auto mark = [](char c) {
    return c == '\t' || c == '\n' || c == '\r' || c == '<' || c == '&';
  };
  return name.empty() ||
         (edge(name.front()) && edge(name.back()) && std::none_of(name.begin(), name.end(), mark));
}

}  // namespace lockstep
