#include "formats/text/response_terms.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>
#include <utility>
#include <vector>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// In a longer response, a number is data rather than the code of a result.
constexpr std::size_t most_chunks_of_short_response = 24;
/// No error is that long, and a recording may have hundreds of such files.
constexpr std::size_t largest_response_with_terms = 1 << 20;
constexpr std::size_t largest_binary_with_terms = 512;
constexpr std::size_t shortest_word_in_binary = 4;
/// A longer number is an ID or a time.
constexpr std::size_t longest_result_code = 6;

struct TextChunk {
  std::string text{};
  bool ends_value = false;  // No space follows it.
};

bool is_ascii_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_ascii_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_beyond_ascii(char c) {
  return static_cast<unsigned char>(c) >= 0x80;
}

bool has_control_bytes(std::string_view text) {
  return std::ranges::any_of(text,
                             [](unsigned char c) { return c < '\t' || (c > '\r' && c < ' '); });
}

/// Resolves the escapes of JSON, whose digits would turn the words of many languages into tokens.
std::string plain_response_text(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    unsigned code = 0;
    if (text.starts_with("\\u") && text.size() >= 6 &&
        std::from_chars(text.data() + 2, text.data() + 6, code, 16).ptr == text.data() + 6) {
      const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
      append_code_point(plain, is_surrogate ? U' ' : code);
      text.remove_prefix(6);
    } else if (text.front() == '\\' && text.size() > 1) {
      plain += text[1] == '/' ? '/' : ' ';
      text.remove_prefix(2);
    } else {
      const char c = text.front();
      plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
      text.remove_prefix(1);
    }
  }
  return plain;
}

/// A token of Base64, a JWT, a UUID and a time of day each stay in one piece.
bool is_in_chunk(std::string_view text, std::size_t at) {
  const char c = text[at];
  const bool joins_digits = (c == ':' || c == ',') && at > 0 && is_ascii_digit(text[at - 1]) &&
                            at + 1 < text.size() && is_ascii_digit(text[at + 1]);
  return is_ascii_letter(c) || is_ascii_digit(c) || joins_digits ||
         std::string_view("_-+/.%").find(c) != std::string_view::npos;
}

std::size_t end_of_chunk(std::string_view text, std::size_t at) {
  const bool is_foreign = is_beyond_ascii(text[at]);
  while (at < text.size() && (is_foreign ? is_beyond_ascii(text[at]) : is_in_chunk(text, at))) ++at;
  return at;
}

void add_text_chunks(std::string_view raw, std::vector<TextChunk>& chunks) {
  const std::string plain = plain_response_text(raw);
  const std::string_view text = plain;
  for (std::size_t at = 0, end = 0; at < text.size(); at = std::max(end, at + 1)) {
    end = end_of_chunk(text, at);
    if (text.substr(end).starts_with("://")) {
      end = std::min(text.find_first_of("/?#\"'<> \r\n", end + 3), text.size());
      continue;
    }
    std::string_view chunk = text.substr(at, end - at);
    chunk.remove_prefix(std::min(chunk.find_first_not_of("/.%+"), chunk.size()));
    chunk = chunk.substr(0, chunk.find_last_not_of("/.%+-") + 1);
    if (!chunk.empty()) chunks.push_back({std::string(chunk), !text.substr(end).starts_with(' ')});
  }
}

/// Formats such as Protocol Buffers have their texts as they are.
std::string words_in_binary(std::string_view bytes) {
  std::string words = "binary";
  if (bytes.size() > largest_binary_with_terms) return words;
  while (!bytes.empty()) {
    const std::string_view run(bytes.begin(), std::ranges::find_if_not(bytes, is_ascii_letter));
    if (run.size() >= shortest_word_in_binary) words.append(" ").append(run);
    bytes.remove_prefix(std::min(run.size() + 1, bytes.size()));
  }
  return words;
}

/// The names that strftime prints in the C locale, the words of "an hour ago", and the zone
/// that remains of an ISO time in which the current time was marked.
bool is_word_of_time(std::string_view word) {
  constexpr auto names = std::to_array<std::string_view>(
      {"january", "february", "march", "april", "may", "june", "july", "august", "september",
       "october", "november", "december", "monday", "tuesday", "wednesday", "thursday", "friday",
       "saturday", "sunday"});
  constexpr auto others = std::to_array<std::string_view>(
      {"am",   "pm",    "a.m",  "p.m",       "gmt",   "utc",  "sept", "noon", "midnight",
       "ago",  "now",   "just", "yesterday", "today", "a",    "an",   "few",  "second",
       "hour", "month", "week", "minute",    "day",   "year", "z"});
  const auto is_name = [&](std::string_view name) {
    return word == name || word == name.substr(0, 3);
  };
  const auto is_other = [&](std::string_view other) {
    return word == other ||
           (other.size() > 2 && word.ends_with('s') && word.substr(0, word.size() - 1) == other);
  };
  return std::ranges::any_of(names, is_name) || std::ranges::any_of(others, is_other);
}

bool is_result_code(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.size() <= longest_result_code &&
         std::ranges::all_of(text, is_ascii_digit);
}

bool is_literal_value(std::string_view text) {
  return text == "true" || text == "false" || text == "null";
}

std::vector<TextChunk> chunks_of_fields(const std::map<std::string, std::string>& fields) {
  std::vector<TextChunk> chunks;
  for (const auto& field : fields) {
    std::string name = field.first;
    std::string value = field.second;
    // An empty body has no field, and "{}" says no more than that.
    if (name == "body" && (value == "{}" || value == "[]")) continue;
    std::ranges::replace(name, '.', ' ');
    if (name == "location") {
      const std::size_t host = value.find("://");
      if (host != std::string::npos && host < value.find_first_of("/?"))
        value.erase(0, value.find('/', host + 3));
      std::ranges::replace(value, '/', ' ');
    }
    add_text_chunks(name, chunks);
    add_text_chunks(has_control_bytes(value) ? words_in_binary(value) : value, chunks);
  }
  return chunks;
}

}  // namespace

TermKind kind_of_term(std::string_view term) {
  if (term.find('=') != std::string_view::npos)
    return is_literal_value(value_of_term(term)) ? TermKind::literal : TermKind::number;
  return std::ranges::any_of(term, is_ascii_digit) ? TermKind::token : TermKind::word;
}

std::string_view name_of_term(std::string_view term) {
  return term.substr(0, term.find('='));
}

std::string_view value_of_term(std::string_view term) {
  return term.substr(term.find('=') + 1);
}

ResponseTerms terms_of_response(const std::map<std::string, std::string>& fields) {
  std::size_t size = 0;
  for (const std::string& value : std::views::values(fields)) size += value.size();
  if (size > largest_response_with_terms) return {"(large)"};
  const std::vector<TextChunk> chunks = chunks_of_fields(fields);
  const bool is_short = chunks.size() <= most_chunks_of_short_response;
  ResponseTerms terms;
  std::string_view name;  // the chunk before, if that is a word
  for (const auto& [text, ends_value] : chunks) {
    const std::string_view before = std::exchange(name, {});
    if (is_literal_value(text) || (is_short && ends_value && is_result_code(text))) {
      if (!before.empty()) terms.insert(std::string(before) + "=" + text);
    } else if (kind_of_term(text) == TermKind::token) {
      terms.insert(text);
    } else if (terms.contains(text) || !is_word_of_time(text)) {
      name = *terms.insert(text).first;
    }
  }
  return terms;
}

void add_term_values(std::string_view text, ResponseTerms& values) {
  std::vector<TextChunk> chunks;
  add_text_chunks(text, chunks);
  for (TextChunk& chunk : chunks) values.insert(std::move(chunk.text));
}

}  // namespace lockstep
