#include "core/message_kind.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

namespace lockstep {
namespace {

constexpr std::size_t most_words_of_kind = 6;
/// Shorter words, such as "face", may consist of hexadecimal digits by chance.
constexpr std::size_t shortest_hexadecimal_id = 7;

struct MessageWord {
  std::string_view text;
  bool is_key = false;

  bool is_value() const {
    return text.find_first_of("0123456789") != std::string_view::npos ||
           (text.size() >= shortest_hexadecimal_id &&
            text.find_first_not_of("abcdefABCDEF-") == std::string_view::npos);
  }
};

std::vector<MessageWord> words_of_message(std::string_view text) {
  const auto is_in_word = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
           c == '-';
  };
  std::vector<MessageWord> words;
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_in_word));
    if (!word.empty()) words.push_back({word});
    if (!words.empty() && (text.front() == ':' || text.front() == '=')) words.back().is_key = true;
    text.remove_prefix(std::max<std::size_t>(word.size(), 1));
  }
  return words;
}

/// Returns the size of a number at the start that counts the bytes after it, or zero.
std::size_t size_of_length(std::string_view bytes) {
  for (const std::size_t size : {4U, 2U}) {
    std::size_t big_endian = 0;
    std::size_t little_endian = 0;
    for (std::size_t i = 0; i < size && size < bytes.size(); ++i) {
      big_endian = big_endian << 8 | static_cast<unsigned char>(bytes[i]);
      little_endian |= std::size_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    }
    const std::size_t length = std::min(big_endian, little_endian);
    if (length > 0 && length + size <= bytes.size()) return size;
  }
  return 0;
}

}  // namespace

std::string_view first_message_of(std::string_view bytes) {
  bytes = bytes.substr(0, 4096);  // No two letters of a text are such a small number.
  bytes.remove_prefix(size_of_length(bytes));
  return bytes.substr(0, std::min<std::size_t>(bytes.find('\n', 1), 200));
}

std::string kind_of_message(std::string_view text) {
  const auto is_control = [](unsigned char c) { return c < '\t' || (c > '\r' && c < ' '); };
  if (std::ranges::any_of(text, is_control))
    return fmt::format("0x{:02x}", static_cast<unsigned char>(text.front()));
  const std::vector<MessageWord> words = words_of_message(text);
  std::string kind;
  for (std::size_t i = 0, count = 0; i < words.size() && count < most_words_of_kind; ++i) {
    const bool has_word = i + 1 < words.size() && !words[i + 1].is_value() && !words[i + 1].is_key;
    if (words[i].is_value() || (words[i].is_key && !has_word)) continue;
    kind.append(count++ == 0 ? "" : " ").append(words[i].text);
  }
  return kind.empty() ? "numbers" : kind;
}

}  // namespace lockstep
