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

}  // namespace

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
