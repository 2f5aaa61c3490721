#include "formats/text/clean_name.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace lockstep {
namespace {

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/// The length of the tag at the start of `text`, such as <b>, </span> or <br/>, or 0.
std::size_t tag_length(std::string_view text) {
  const std::size_t name = text.substr(1).starts_with('/') ? 2 : 1;
  if (text.size() <= name || !is_letter(text[name])) return 0;
  const std::size_t end = text.find('>');
  return end == std::string_view::npos ? 0 : end + 1;
}

}  // namespace

std::string without_tags(std::string_view text) {
  constexpr auto entities = std::to_array<std::pair<std::string_view, char>>(
      {{"&nbsp;", ' '}, {"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}});
  std::string cleaned;
  while (!text.empty()) {
    if (const std::size_t tag = text.front() == '<' ? tag_length(text) : 0; tag > 0) {
      text.remove_prefix(tag);
      continue;
    }
    const auto* entity = std::find_if(entities.begin(), entities.end(),
                                      [&](const auto& one) { return text.starts_with(one.first); });
    cleaned += entity == entities.end() ? text.front() : entity->second;
    text.remove_prefix(entity == entities.end() ? 1 : entity->first.size());
  }
  return cleaned;
}

std::string_view clean_name(std::string_view text, std::string& copy) {
  if (is_clean_name(text)) return text;
  if (has_tags(text) || text.find("&nbsp;") != std::string_view::npos) {
    copy = without_tags(text);
    text = copy;
  }
  const std::string_view whole = text;
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  text = text.substr(0, text.find_first_of("\t\r\n"));
  for (const std::string_view mark : {"**", "__", "`", "*"}) {
    if (text.size() <= 2 * mark.size() || !text.starts_with(mark) || !text.ends_with(mark))
      continue;
    text = text.substr(mark.size(), text.size() - 2 * mark.size());
  }
  const std::string_view cleaned = text.substr(0, text.find_last_not_of(" .,;") + 1);
  return cleaned.empty() ? whole : cleaned;
}

}  // namespace lockstep
