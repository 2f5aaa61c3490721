#include "formats/syntax/toml_depth.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/syntax/json_objects.hpp"

namespace lockstep {
namespace {

constexpr int most_toml_key_parts = 64;

/// The offset of the last character of the string that starts at `begin`.
std::size_t end_of_toml_string(std::string_view text, std::size_t begin) {
  const char quote = text[begin];
  const bool multiline = text.substr(begin, 3) == std::string(3, quote);
  const std::string delimiter(multiline ? 3 : 1, quote);
  for (std::size_t at = begin + delimiter.size(); at < text.size(); ++at) {
    if (text[at] == '\\' && quote == '"') {
      ++at;
    } else if (text.substr(at).starts_with(delimiter)) {
      // A multiline string may end in quotes of its own.
      return multiline ? std::min(text.find_first_not_of(quote, at), text.size()) - 1 : at;
    }
  }
  return text.size();
}

}  // namespace

FileResult<void> check_toml_key_depth(std::string_view text) {
  int parts = 1;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') {
      at = end_of_toml_string(text, at);
    } else if (c == '#') {
      at = std::min(text.find('\n', at), text.size()) - 1;
    } else if (c == '\n' || c == '=' || c == ',') {
      parts = 1;
    } else if (c == '.' && ++parts > most_toml_key_parts) {
      return misread(PlacedText{text, Place{1, 1, 0}}.of(at),
                     fmt::format("this key is nested too deeply: the limit is {} levels",
                                 most_toml_key_parts));
    }
  }
  return {};
}

}  // namespace lockstep
