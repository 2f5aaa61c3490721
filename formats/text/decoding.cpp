#include "formats/text/decoding.hpp"

#include <algorithm>
#include <array>

#include "formats/text/blank_lines.hpp"
#include "formats/text/code_pages.hpp"
#include "formats/text/color_codes.hpp"
#include "formats/text/unicode.hpp"
#include "formats/text/utf8.hpp"

namespace lockstep {
namespace {

/// UTF-16 is recognized by its byte order mark, or by the zero in every other byte of Latin text,
/// which uchardet takes for ASCII. Returns an empty name for other encodings.
std::string unicode_encoding(std::string_view bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF")) return "UTF-8";
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) return "UTF-16";
  const std::string_view head = bytes.substr(0, 256);
  std::array<std::size_t, 2> zeros{};
  for (std::size_t i = 0; i < head.size(); ++i) zeros[i % 2] += head[i] == '\0' ? 1 : 0;
  const std::size_t most = head.size() / 2;
  if (most < 4 || (zeros[0] > 0 && zeros[1] > 0) || (zeros[0] + zeros[1]) * 4 <= most * 3)
    return {};
  return zeros[0] == 0 ? "UTF-16LE" : "UTF-16BE";
}

/// Binary files have control characters near their start. Text has only whitespace and escapes.
bool looks_like_text(std::string_view bytes) {
  const std::string_view head = bytes.substr(0, 4096);
  return std::none_of(head.begin(), head.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte < 0x20 && c != '\t' && c != '\n' && c != '\r' && c != '\f' && c != '\x1b';
  });
}

/// Replaces special spaces, and the full-width digits, letters and colon of Chinese and Japanese
/// editors, with ASCII. Removes invisible characters, such as a byte order mark. Reads invalid
/// bytes as Windows-1252, because a log can mix that with UTF-8.
void fold_lookalikes(std::string& text) {
  std::string folded;
  folded.reserve(text.size());
  for (std::string_view rest = text; !rest.empty();) {
    if (static_cast<unsigned char>(rest.front()) < 0x80) {
      folded += rest.front();
      rest.remove_prefix(1);
      continue;
    }
    // pop_code_point reads an invalid byte as Latin-1, which differs only below 0xA0.
    if (static_cast<unsigned char>(rest.front()) < 0xA0) {
      folded += from_code_page(rest.substr(0, 1), "CP1252").value_or("?");
      rest.remove_prefix(1);
      continue;
    }
    const char32_t c = pop_code_point(rest);
    const char32_t narrow = c >= 0xFF01 && c <= 0xFF5E ? c - 0xFF01 + '!' : 0;
    const bool is_space = c == 0xA0 || c == 0x202F || c == 0x2009 || c == 0x2007 || c == 0x3000;
    const bool is_alphanumeric =
        (narrow >= '0' && narrow <= ':') || ((narrow | 0x20) >= 'a' && (narrow | 0x20) <= 'z');
    if (c == 0xFEFF || c == 0x200B || c == 0x200E || c == 0x200F) continue;  // invisible
    append_code_point(folded, is_space ? U' ' : is_alphanumeric ? narrow : c);
  }
  text = std::move(folded);
}

/// A quick test for combining accents, Hangul jamo and kana voicing marks.
bool has_combining_marks(std::string_view text) {
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    const auto byte = [&](std::size_t j) { return static_cast<unsigned char>(text[j]); };
    if (byte(i) == 0xCC || byte(i) == 0xCD || (byte(i) == 0xE1 && byte(i + 1) >= 0x84) ||
        (byte(i) == 0xE3 && byte(i + 1) == 0x82 && i + 2 < text.size() &&
         (byte(i + 2) == 0x99 || byte(i + 2) == 0x9A))) {
      return true;
    }
  }
  return false;
}

bool is_normalized(std::string_view line) {
  return is_ascii(line) && line.find('\x1b') == std::string_view::npos &&
         line.find('\0') == std::string_view::npos;
}

std::string normalize_line(std::string_view line) {
  std::string text(line);
  if (std::any_of(text.begin(), text.end(), [](char c) { return c > ' '; })) {
    std::erase(text, '\0');  // a crash during a write can leave NUL bytes in a log
  }
  fold_lookalikes(text);
  if (has_combining_marks(text)) text = compose_accents(text);
  remove_color_codes(text);
  return text;
}

/// Replaces the Markdown code fence with spaces, so that line numbers stay the same.
void erase_code_fence(std::string& text) {
  const std::size_t first = std::min(text.find('\n'), text.size());
  std::fill_n(text.begin(), first, ' ');
  const std::size_t last = text.rfind("\n```");
  if (last == std::string::npos) return;
  std::fill(text.begin() + static_cast<std::ptrdiff_t>(last) + 1, text.end(), ' ');
}

}  // namespace

std::optional<std::string> normalize_lines(std::string_view text) {
  if (is_normalized(text)) return std::nullopt;
  std::string plain;
  plain.reserve(text.size());
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t blank = leading_blank_lines(text.substr(begin)).bytes;
    const std::size_t end =
        blank > 0 ? begin + blank : std::min(text.find('\n', begin), text.size() - 1) + 1;
    const std::string_view line = text.substr(begin, end - begin);
    if (blank > 0 || is_normalized(line)) {
      plain += line;
    } else {
      plain += normalize_line(line);
    }
    begin = end;
  }
  return plain == text ? std::nullopt : std::optional(std::move(plain));
}

std::optional<std::string> decode_text(std::string_view bytes, const std::string& code_page) {
  std::string encoding = unicode_encoding(bytes);
  if (encoding.empty()) encoding = code_page.empty() ? detect_code_page(bytes) : code_page;
  std::optional<std::string> text;
  if (!encoding.empty() && encoding != "UTF-8") text = from_code_page(bytes, encoding);
  const auto current = [&] { return text ? std::string_view(*text) : bytes; };
  if (std::optional<std::string> plain = normalize_lines(current())) text = std::move(plain);
  if (current().find('\n') == std::string_view::npos &&
      current().find('\r') != std::string_view::npos) {
    if (!text) text = std::string(bytes);
    std::replace(text->begin(), text->end(), '\r', '\n');
  }
  if (current().starts_with("```")) {
    if (!text) text = std::string(bytes);
    erase_code_fence(*text);
  }
  return text;
}

bool has_legacy_encoding(std::string_view bytes) {
  return unicode_encoding(bytes).empty() && valid_utf8(bytes) != bytes;
}

bool starts_like_log(std::string_view text) {
  if (!looks_like_text(text)) return false;
  text.remove_prefix(leading_blank_lines(text).bytes);
  for (int i = 0; i < 10 && !text.empty(); ++i) {  // a title or "OK" may come first
    const std::string_view line = text.substr(0, text.find('\n'));
    if (line.size() > 100'000) return false;
    if (line.find_first_of(" ,;\t") != std::string_view::npos) return true;
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return false;
}

}  // namespace lockstep
