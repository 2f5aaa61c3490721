#include "programs/deployment/cluster/log_patterns.hpp"

#include <algorithm>
#include <utility>

#include "core/digest.hpp"

namespace lockstep::deployment {
namespace {

/// The rest of a long line is usually data.
constexpr std::size_t most_pattern_letters = 200;
constexpr std::size_t most_patterns = 20'000;

bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_in_word(char c) {
  return is_decimal_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

}  // namespace

std::uint64_t pattern_of_line(std::string_view line) {
  Digest pattern;
  std::size_t length = 0;
  for (const auto* at = line.begin(); at != line.end() && length < most_pattern_letters;) {
    const auto* const begin = std::find_if(at, line.end(), is_in_word);
    at = std::find_if_not(begin, line.end(), is_in_word);
    const std::string_view word(begin, at);
    if (word.empty() || std::ranges::any_of(word, is_decimal_digit)) continue;
    pattern.fold(word);
    length += word.size();
  }
  return pattern.value();
}

void LogPatterns::add(NodeId server, std::string_view line) {
  if (patterns_.size() >= most_patterns) return;
  const std::uint64_t pattern = pattern_of_line(line);
  Digest pair;
  pair.fold(std::exchange(last_[server], pattern));
  pair.fold(pattern);
  patterns_.insert({pattern, pair.value()});
}

}  // namespace lockstep::deployment
