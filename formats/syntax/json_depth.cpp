#include "formats/syntax/json_depth.hpp"

namespace lockstep {

std::string without_deep_json(std::string_view text) {
  constexpr std::size_t deepest_kept = 1000;
  std::string shallow(text);
  if (text.size() <= deepest_kept) return shallow;
  std::size_t depth = 0;
  bool in_string = false;
  bool escaped = false;
  for (char& c : shallow) {
    const bool opens = !in_string && (c == '[' || c == '{');
    if (!in_string && (c == ']' || c == '}') && depth > 0) --depth;
    if (c == '"' && !escaped) in_string = !in_string;
    escaped = in_string && !escaped && c == '\\';
    if (depth > deepest_kept) c = ' ';
    if (opens) ++depth;
  }
  return shallow;
}

}  // namespace lockstep
