#include "programs/workers/value_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "formats/text/base64.hpp"
#include "formats/text/utf8.hpp"
#include "programs/workers/unescaped_text.hpp"

namespace lockstep::workers {
namespace {

using ValueParts = std::vector<std::string>;

constexpr std::size_t shortest_part_of_text = 3;
/// Any shorter sequence occurs in a large file by chance.
constexpr std::size_t shortest_part_of_bytes = 4;
/// A shorter word of a sentence is also in most other sentences.
constexpr std::size_t shortest_word_of_sentence = 5;

bool is_among(char c, std::string_view characters) {
  return characters.find(c) != std::string_view::npos;
}

std::string_view without_spaces(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

bool is_readable_text(std::string_view bytes) {
  const auto is_control = [](unsigned char c) { return c < ' ' && std::isspace(c) == 0; };
  return std::ranges::none_of(bytes, is_control) && valid_utf8(bytes) == bytes;
}

/// Whether the text is followed as the name of a field or of a function is.
bool is_followed_like_name(std::string_view rest) {
  const std::size_t next = rest.find_first_not_of("\"' ");
  return next != std::string_view::npos && is_among(rest[next], ":=({");
}

bool has_only_names(std::string_view text) {
  return std::ranges::all_of(text, [](char c) {
    return std::isalpha(static_cast<unsigned char>(c)) != 0 || is_among(c, "_-/ $?!");
  });
}

class PartFinder {
 public:
  explicit PartFinder(std::string_view value)
      : value_(value),
        shortest_(is_readable_text(value) ? shortest_part_of_text : shortest_part_of_bytes) {}

  ValueParts find() && {
    add_enclosed('"', '"');
    add_enclosed('\'', '\'');
    add_enclosed('>', '<');
    add_fields();
    return std::move(parts_);
  }

 private:
  void add(std::string_view part) {
    if (part.size() < shortest_) return;
    parts_.emplace_back(part);
    const std::string decoded = UnescapedText(text_in_base64(part)).text();
    if (decoded.empty()) return;
    parts_.push_back(decoded);
    std::ranges::move(parts_of_value(decoded), std::back_inserter(parts_));
  }

  /// A password may itself have the punctuation that divides fields.
  void add_enclosed(char open, char close) {
    for (std::size_t at = value_.find(open); at != std::string_view::npos;) {
      const std::size_t end = value_.find(close, at + 1);
      if (end == std::string_view::npos) return;
      const std::string_view inner = value_.substr(at + 1, end - at - 1);
      const bool is_between_strings = inner.empty() || is_among(inner[0], ":,)]} \r\n");
      if (!is_between_strings && !is_followed_like_name(value_.substr(end)) &&
          is_readable_text(inner))
        add(inner);
      at = value_.find(open, end);
    }
  }

  std::size_t end_of_field(std::size_t at) const {
    while (at < value_.size()) {
      const auto c = static_cast<unsigned char>(value_[at]);
      const std::size_t length = utf8_sequence_length(value_, at);
      if (c < ' ' || length == 0 || is_among(value_[at], "\"'<>{}()[]=&,;:|")) break;
      at += length;
    }
    return at;
  }

  void add_fields() {
    int open_braces = 0;
    char before = ' ';
    for (std::size_t at = 0; at < value_.size(); ++at) {
      const std::size_t end = end_of_field(at);
      const std::string_view field = without_spaces(value_.substr(at, end - at));
      const bool is_assigned = is_among(before, ":=\"'[>");
      const bool is_followed = is_followed_like_name(value_.substr(end)) &&
                               (before == '"' || !is_assigned || !is_plain_word(field));
      const bool is_name = before == '<' || is_followed || (open_braces > 0 && !is_assigned);
      if (!is_name || !has_only_names(field)) add_with_words(field);
      // Base64 ends as the name of an empty field does.
      if (is_name && !text_in_base64(field).empty()) add(field);
      at = end;
      before = end < value_.size() ? value_[end] : ' ';
      open_braces += before == '{' ? 1 : before == '}' ? -1 : 0;
    }
  }

  void add_with_words(std::string_view field) {
    add(field);
    if (field.find_first_of(" /") == std::string_view::npos) return;
    for (std::size_t at = 0; at < field.size(); ++at) {
      const std::size_t end = std::min(field.find_first_of(" /", at), field.size());
      std::string_view word = field.substr(at, end - at);
      word = word.substr(0, word.find_last_not_of(".!?") + 1);
      if (word.size() >= shortest_word_of_sentence || !is_plain_word(word)) add(word);
      at = end;
    }
  }

  std::string_view value_;
  std::size_t shortest_;
  ValueParts parts_;
};

std::string with_each_byte(std::string text, int (*change)(int)) {
  for (char& c : text) c = static_cast<char>(change(static_cast<unsigned char>(c)));
  return text;
}

}  // namespace

bool is_small_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t point = std::min(text.find('.'), text.size());
  return point >= 1 && point <= 3 && text.size() - point <= 3 &&
         text.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool is_plain_word(std::string_view text) {
  const auto is_lower = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_upper = [](char c) { return c >= 'A' && c <= 'Z'; };
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_lower(c) || is_upper(c) || c == '_';
  }) && (std::ranges::none_of(text, is_lower) || std::ranges::none_of(text.substr(1), is_upper));
}

std::string text_in_base64(std::string_view token) {
  constexpr std::size_t shortest = 6;
  std::string letters(token.substr(0, token.find_last_not_of('=') + 1));
  if (letters.size() < shortest || is_plain_word(letters)) return "";
  // The alphabet for URLs has other last letters, and a form turns a plus into a space.
  for (char& c : letters) c = c == '-' || c == ' ' ? '+' : c == '_' ? '/' : c;
  std::string text = from_base64(letters);
  if (!base64(text).starts_with(letters) || !is_readable_text(text)) text.clear();
  return text;
}

ValueParts parts_of_value(std::string_view value) {
  return PartFinder(value).find();
}

ValueParts encodings_of(const std::string& part) {
  constexpr std::size_t shortest_encoding = 6;
  ValueParts forms{with_each_byte(part, std::tolower), with_each_byte(part, std::toupper)};
  if (part.size() < shortest_part_of_bytes) return forms;
  std::string hex;
  for (const char c : part) hex += fmt::format("{:02x}", static_cast<unsigned char>(c));
  const std::string alone = base64(part);
  forms.insert(forms.end(), {hex, "\\x" + hex, with_each_byte(hex, std::toupper),
                             alone.substr(0, alone.find('='))});
  // The first and the last letter also depend on the bytes around the part.
  for (std::size_t shift = 0; shift < 3; ++shift) {
    std::string inner = base64(std::string(shift, ' ') + part)
                            .substr(0, (shift + part.size()) * 4 / 3)
                            .substr(shift == 0 ? 0 : shift + 1);
    if (inner.size() < shortest_encoding) continue;
    forms.push_back(inner);
    for (char& c : inner) c = c == '+' ? '-' : c == '/' ? '_' : c;
    forms.push_back(inner);
  }
  return forms;
}

}  // namespace lockstep::workers
