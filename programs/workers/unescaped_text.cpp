#include "programs/workers/unescaped_text.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "formats/text/unicode.hpp"

namespace lockstep::workers {
namespace {

/// A JSON text within a form may be logged as a string literal.
constexpr int deepest_escaping = 4;

struct Escape {
  std::size_t length = 0;
  std::string bytes{};
};

std::optional<unsigned> code_in(std::string_view text, std::size_t digits, int base) {
  unsigned code = 0;
  const std::string_view number = text.substr(0, digits);
  if (number.size() < digits || digits == 0 ||
      std::from_chars(number.data(), number.data() + number.size(), code, base).ptr !=
          number.data() + number.size())
    return std::nullopt;
  return code;
}

std::string byte_with(unsigned code) {
  return {static_cast<char>(code)};
}

std::string character_with(unsigned code) {
  std::string bytes;
  append_code_point(bytes, code);
  return bytes;
}

/// `text` follows the backslashes, of which a text within a text has several.
Escape escape_after_backslashes(std::string_view text) {
  if (text.empty()) return {};
  if (const auto unit = text[0] == 'u' ? code_in(text.substr(1), 4, 16) : std::nullopt) {
    const std::size_t next = std::min(text.find_first_not_of('\\', 5), text.size());
    const bool is_pair = *unit >> 10U == 0x36 && next > 5 && text.substr(next).starts_with('u');
    const auto low = is_pair ? code_in(text.substr(next + 1), 4, 16) : std::nullopt;
    if (!low) return {5, character_with(*unit)};
    return {next + 5, character_with(0x10000 + ((*unit & 0x3ffU) << 10U) + (*low & 0x3ffU))};
  }
  if (const auto code = text[0] == 'x' ? code_in(text.substr(1), 2, 16) : std::nullopt)
    return {3, byte_with(*code)};
  const std::size_t control = std::string_view("nrt").find(text[0]);
  return {1, std::string(1, control == std::string_view::npos ? text[0] : "\n\r\t"[control])};
}

std::optional<Escape> character_reference(std::string_view text) {
  constexpr std::size_t longest = 10;
  constexpr std::pair<std::string_view, const char*> named[] = {
      {"&amp;", "&"}, {"&quot;", "\""}, {"&apos;", "'"}, {"&lt;", "<"}, {"&gt;", ">"}};
  for (const auto& [name, character] : named) {
    if (text.starts_with(name)) return Escape{name.size(), character};
  }
  const std::size_t end = text.substr(0, longest).find(';');
  if (!text.starts_with("&#") || end == std::string_view::npos) return std::nullopt;
  const std::size_t first = text[2] == 'x' ? 3 : 2;
  const auto code = code_in(text.substr(first), end - first, first == 3 ? 16 : 10);
  if (!code || *code > 0x10ffff) return std::nullopt;
  return Escape{end + 1, character_with(*code)};
}

std::optional<Escape> escape_at_start_of(std::string_view text) {
  const auto repeats = [&] { return std::min(text.find_first_not_of(text[0]), text.size()); };
  switch (text[0]) {
    case '+': return Escape{1, " "};
    case '&': return character_reference(text);
    case '%': {
      const auto code = code_in(text.substr(1), 2, 16);
      return code ? std::optional(Escape{3, byte_with(*code)}) : std::nullopt;
    }
    case '\\': {
      Escape escape = escape_after_backslashes(text.substr(repeats()));
      escape.length += repeats();
      return escape;
    }
    default: return repeats() > 1 ? std::optional(Escape{repeats(), {text[0]}}) : std::nullopt;
  }
}

}  // namespace

UnescapedText::UnescapedText(std::string_view escaped) : text_(escaped) {
  for (int level = 0; level < deepest_escaping && undo_one_level();) ++level;
}

bool UnescapedText::undo_one_level() {
  constexpr const char* signs = "+&%\\'\"";
  std::string text;
  std::vector<std::size_t> origins;
  std::size_t copied = 0;
  const auto copy_until = [&](std::size_t end) {
    text.append(text_, copied, end - copied);
    for (; copied < end; ++copied) origins.push_back(origin_of(copied));
  };
  for (std::size_t at = text_.find_first_of(signs); at != std::string::npos;
       at = text_.find_first_of(signs, std::max(at + 1, copied))) {
    const std::optional<Escape> escape = escape_at_start_of(std::string_view(text_).substr(at));
    if (!escape) continue;
    copy_until(at);
    text += escape->bytes;
    origins.resize(text.size(), origin_of(at));
    copied = at + escape->length;
  }
  if (copied == 0) return false;
  copy_until(text_.size());
  origins.push_back(origin_of(text_.size()));
  text_ = std::move(text);
  origins_ = std::move(origins);
  return true;
}

}  // namespace lockstep::workers
