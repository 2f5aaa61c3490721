#include "formats/text/shell_word.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"

namespace lockstep {
namespace {

bool needs_no_quotes(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("-_./=,:+@%").find(c) != std::string_view::npos;
}

/// False for text that printable would change, which would also change the argument.
bool can_be_shown(std::string_view word) {
  if (valid_utf8(word) != word) return false;
  while (!word.empty()) {
    const char32_t c = pop_code_point(word);
    const bool control = c < 0x20 || (c >= 0x7F && c < 0xA0);
    const bool changes_layout = (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    if (control || changes_layout) return false;
  }
  return true;
}

/// The apostrophe is written in octal too. An older shell without $'...' would end the string at
/// \' and execute the rest.
std::string with_octal_escapes(std::string_view word) {
  std::string quoted = "$'";
  for (const char c : word) {
    const auto byte = static_cast<unsigned char>(c);
    const bool literal = byte >= 0x20 && byte < 0x7F && c != '\'' && c != '\\';
    quoted += literal ? std::string(1, c) : fmt::format("\\{:03o}", byte);
  }
  return quoted + "'";
}

}  // namespace

std::string shell_quoted(std::string_view word) {
  if (!can_be_shown(word)) return with_octal_escapes(word);
  std::string quoted = "'";
  for (const char c : word) {
    if (c == '\'') quoted += "'\\'";
    quoted += c;
  }
  return quoted + "'";
}

std::string shell_word(std::string_view word) {
  // zsh replaces =name with the path of a command.
  const bool plain =
      !word.empty() && word.front() != '=' && std::ranges::all_of(word, needs_no_quotes);
  return plain ? std::string(word) : shell_quoted(word);
}

std::string shell_path(const std::string& path) {
  return shell_word(path.starts_with('-') ? "./" + path : path);
}

}  // namespace lockstep
