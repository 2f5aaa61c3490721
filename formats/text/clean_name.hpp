#pragma once
// The name that a cell or a field holds, without what pages, chats and people leave around it.

#include <algorithm>
#include <string>
#include <string_view>

namespace lockstep {

/// "orders" of " orders ", "orders.", "**orders**", "<b>orders</b>&nbsp;", and of a cell with more
/// lines or tabs behind it. `copy` holds the name where it does not stand in the text as a whole.
std::string_view bare_name(std::string_view text, std::string& copy);

/// The text without HTML's tags, where it has any that end.
std::string without_tags(std::string_view text);
inline bool has_tags(std::string_view text) {
  return text.find("</") != std::string_view::npos || text.find("/>") != std::string_view::npos;
}

/// May there be anything to take off? Quick, for names that are read by the million.
inline bool is_bare(std::string_view name) {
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
