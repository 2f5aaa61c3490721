#include "cli/help/layout.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/wording/plain.hpp"

namespace lockstep::help {
namespace {

constexpr std::size_t name_margins = 4;

std::size_t text_column(const std::vector<Term>& terms, std::size_t width) {
  std::size_t column = 8;
  for (const Term& term : terms) {
    const std::size_t needed = columns(term.name) + name_margins;
    if (needed <= width * 2 / 5) column = std::max(column, needed);
  }
  return column;
}

/// Does not break `code` or a [note] that fits on a line.
std::string wrap_prose(std::string text, std::size_t indent, std::size_t width) {
  constexpr char glue = '\x1f';
  for (std::size_t at = text.find_first_of("`["); at < text.size();
       at = text.find_first_of("`[", at + 1)) {
    const std::size_t end = text.find(text[at] == '[' ? ']' : '`', at + 1);
    if (end == std::string::npos) break;
    const std::size_t length =
        std::min(text.find(' ', end), text.size()) - (text.rfind(' ', at) + 1);
    if (indent + length <= width) std::replace(&text[at], &text[end], ' ', glue);
    at = end;
  }
  text = wrapped(text, indent, width);
  std::ranges::replace(text, glue, ' ');
  return text;
}

std::string align_terms(const std::vector<Term>& terms, std::size_t column, std::size_t width) {
  std::string out;
  for (const Term& term : terms) {
    const bool fits = columns(term.name) + name_margins <= column;
    out +=
        fits ? padded("  " + term.name, column) : fmt::format("  {}\n{:{}}", term.name, "", column);
    out += wrap_prose(term.text, column, width) + '\n';
  }
  return out;
}

}  // namespace

std::string format_terms(const std::vector<Term>& terms, std::size_t width) {
  return align_terms(terms, text_column(terms, width), width);
}

std::string format_sections(const std::vector<Section>& sections, const Terminal& terminal) {
  std::size_t column = 0;
  for (const Section& section : sections)
    column = std::max(column, text_column(section.terms, terminal.width));
  std::string out;
  for (const Section& section : sections) {
    if (!out.empty()) out += '\n';
    if (!section.title.empty()) out += terminal.paint(section.title + ':', "1") + '\n';
    if (!section.text.empty()) {
      const std::size_t indent = section.title.empty() ? 0 : 2;
      out += std::string(indent, ' ') + wrap_prose(section.text, indent, terminal.width);
      out += section.terms.empty() ? "\n" : "\n\n";
    }
    out += align_terms(section.terms, column, terminal.width);
  }
  return out;
}

}  // namespace lockstep::help
