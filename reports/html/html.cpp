#include "reports/html/html.hpp"

#include <fmt/core.h>

#include <cstdint>

#include "formats/wording/plain.hpp"

namespace lockstep::reports {

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '&': out += "&amp;"; break;
      case '"': out += "&quot;"; break;
      default: out += c;
    }
  }
  return out;
}

std::string brief_text(std::string_view text, std::size_t most) {
  // A name may be a megabyte long: only what can be seen is looked at.
  return shortened(printable(text.substr(0, 4 * (most + 1))), most);
}

std::string brief_html(std::string_view text, std::size_t most) {
  return escaped(brief_text(text, most));
}

std::string badge(Severity severity, std::string_view text) {
  return fmt::format("<em class=\"tag {}\">{}</em>", name_of(severity), escaped(text));
}

std::string inconclusive_badge(std::string_view text) {
  return fmt::format("<em class=\"tag open\">{}</em>", escaped(text));
}

}  // namespace lockstep::reports
