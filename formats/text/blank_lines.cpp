#include "formats/text/blank_lines.hpp"

namespace lockstep {

BlankLines leading_blank_lines(std::string_view text) {
  BlankLines blank;
  std::size_t offset = 0;
  for (const char c : text) {
    ++offset;
    if (c == '\n') {
      ++blank.lines;
      blank.bytes = offset;
    } else if (c != ' ' && c != '\t' && c != '\r') {
      break;
    }
  }
  return blank;
}

std::size_t find_non_blank(std::string_view text, std::size_t from) {
  if (from >= text.size()) return std::string_view::npos;
  return text.find_first_not_of(" \t\r", from + leading_blank_lines(text.substr(from)).bytes);
}

}  // namespace lockstep
