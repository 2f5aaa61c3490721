#include "formats/logs/heuristics/log_tokens.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// Finds the end of the token at `at`. "lock=mail,host=a" has two tokens, and lock="price import"
/// is one.
std::size_t end_of_word(std::string_view text, std::size_t at) {
  const std::size_t end = std::min(text.find_first_of(" \t\r\n", at), text.size());
  const std::size_t separator = text.substr(0, end).find_first_of("=:", at);
  if (separator == std::string_view::npos || separator + 1 >= end) return end;
  const char quote = text[separator + 1];
  if (quote == '"' || quote == '\'') {
    const std::size_t close = text.find(quote, separator + 2);
    if (close != std::string_view::npos) return close + 1;
  }
  const std::size_t comma = text.substr(0, end).find_first_of(",;", separator);
  if (comma == std::string_view::npos || comma + 1 >= end) return end;
  const std::string_view next = text.substr(comma + 1, end - comma - 1);
  return next.find_first_of("=:") == std::string_view::npos ? end : comma + 1;
}

/// Turns "acquired=false" into a verb and a failure token. Returns false for other words.
bool split_boolean_field(std::string_view word, bool ends_clause, std::vector<LogToken>& tokens) {
  const std::size_t separator = word.find_first_of("=:");
  if (separator == std::string_view::npos || separator == 0) return false;
  const std::string_view answer = word.substr(separator + 1);
  const std::optional<bool> yes = yes_or_no(answer);
  if (!yes) return false;
  const std::optional<LockWord> kind = classify_word(word.substr(0, separator));
  if (!kind || *kind < LockWord::acquired || *kind > LockWord::releasing) return false;
  tokens.push_back({word.substr(0, separator), *kind, *yes && ends_clause});
  if (!*yes) tokens.push_back({answer, LockWord::failure, ends_clause});
  return true;
}

/// Splits "lock_acquired", "LockAcquired" and "lock.acquired", if every part is in the vocabulary.
bool split_event_name(std::string_view text, std::vector<LogToken>& tokens) {
  std::vector<LogToken> parts;
  for (std::size_t begin = 0; begin < text.size();) {
    std::size_t end = begin + 1;
    const auto upper = [&](std::size_t i) { return text[i] >= 'A' && text[i] <= 'Z'; };
    while (end < text.size() &&
           std::string_view("_.-:/").find(text[end]) == std::string_view::npos &&
           !(upper(end) && !upper(end - 1))) {
      ++end;
    }
    const std::optional<LockWord> kind = classify_word(text.substr(begin, end - begin));
    if (!kind || end == begin + 1) return false;  // "node-a" is a name
    parts.push_back({text.substr(begin, end - begin), *kind});
    begin = end;
    if (begin < text.size() && !upper(begin)) ++begin;
  }
  tokens.insert(tokens.end(), parts.begin(), parts.end());
  return parts.size() > 1;
}

/// Whether the word has Chinese, Japanese or Korean characters, which may be written without
/// spaces.
bool is_unspaced(std::string_view word) {
  return std::ranges::any_of(word, [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0xE3 && byte <= 0xED;
  });
}

/// The text between known words is a name if it is not in such a script. Otherwise it is a
/// grammatical ending, and is dropped.
void split_unspaced(std::string_view word, bool ends_clause, std::vector<LogToken>& tokens) {
  const std::vector<std::string_view> words = segment_unspaced_text(word);
  for (const std::string_view one : words) {
    const std::optional<LockWord> kind = classify_word(one);
    std::string_view name = one;
    while (!name.empty() &&
           std::string_view(":,.;()[]'\"").find(name.front()) != std::string_view::npos) {
      name.remove_prefix(1);
    }
    name = name.substr(0, name.find_last_not_of(":,.;()[]'\"") + 1);
    const bool is_name = words.size() == 1 || !is_unspaced(name);
    if (kind) {
      tokens.push_back({one, *kind});
    } else if (!name.empty() && is_name) {
      tokens.push_back({name});
    }
  }
  if (!tokens.empty()) tokens.back().ends_clause = ends_clause;
}

}  // namespace

std::vector<LogToken> tokenize_message(std::string_view text) {
  std::vector<LogToken> tokens;
  constexpr std::string_view blanks = " \t\r\n";
  for (std::size_t at = text.find_first_not_of(blanks); at < text.size() && tokens.size() < 60;
       at = text.find_first_not_of(blanks, at)) {
    const char open = text[at];
    if (open == '"' || open == '\'' || open == '`') {
      const std::size_t close = text.find(open, at + 1);
      if (close != std::string_view::npos && close > at + 1) {
        tokens.push_back({.text = text.substr(at + 1, close - at - 1), .quoted = true});
        at = close + 1;
        while (at < text.size() &&
               std::string_view(",.;:)").find(text[at]) != std::string_view::npos) {
          tokens.back().ends_clause =
              tokens.back().ends_clause || (text[at] != ':' && text[at] != ')');
          ++at;
        }
        continue;
      }
    }
    const std::size_t end = end_of_word(text, at);
    std::string_view word = text.substr(at, end - at);
    at = end;
    const bool opens = word[0] == '(' || word[0] == '{' || word.find_first_not_of("-=>|") != 0;
    if (opens && !tokens.empty()) tokens.back().ends_name = true;
    const std::size_t call = word.find('(');  // unlock(orders)
    if (call != 0 && call != std::string_view::npos && classify_word(word.substr(0, call))) {
      at -= word.size() - call;
      word = word.substr(0, call);
    }
    const std::size_t first = word.find_first_not_of("([{<#\"'");
    if (first == std::string_view::npos) continue;
    word.remove_prefix(first);
    const std::size_t last = word.find_last_not_of(",.;:)]}>!\"'");
    if (last == std::string_view::npos) continue;
    const bool ends_clause = word.find_first_of(",;.", last + 1) != std::string_view::npos;
    const bool ends_name = last + 1 < word.size();
    word = word.substr(0, last + 1);
    if (word.find_first_not_of("-=>") == std::string_view::npos) continue;
    if (split_boolean_field(word, ends_clause, tokens)) continue;
    if (is_unspaced(word)) {
      split_unspaced(word, ends_clause, tokens);
      continue;
    }
    if (const std::optional<LockWord> kind = classify_word(word);
        kind && word.find_first_of(":=/_.") == std::string_view::npos) {
      tokens.push_back({word, *kind, ends_clause, ends_name});
    } else if (!split_event_name(word, tokens)) {
      tokens.push_back({word, LockWord::name, ends_clause, ends_name});
    }
  }
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    // "acquired: 0"
    if (tokens[i - 1].kind == LockWord::acquired && tokens[i - 1].ends_name &&
        is_one_of(tokens[i].text, {"0", "None", "null", "nil"})) {
      tokens[i].kind = LockWord::failure;
    }
    // "started waiting", "stopped trying"
    if (tokens[i].kind != LockWord::waiting && tokens[i].kind != LockWord::trying) continue;
    if (is_one_of(tokens[i - 1].text, {"started", "Started"}))
      tokens[i - 1].kind = LockWord::filler;
    if (is_one_of(tokens[i - 1].text, {"stopped", "Stopped"}))
      tokens[i - 1].kind = LockWord::failure;
  }
  return tokens;
}

std::optional<bool> yes_or_no(std::string_view word) {
  if (is_one_of(word, {"true", "True", "TRUE", "t", "yes", "Yes", "YES", "1"})) return true;
  if (is_one_of(word, {"false", "False", "FALSE", "f", "no", "No", "NO", "0"})) return false;
  return std::nullopt;
}

bool has_kind(std::span<const LogToken> tokens, LockWord kind) {
  return std::ranges::any_of(tokens, [&](const LogToken& token) { return token.kind == kind; });
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

bool has_digit(std::string_view text) {
  return text.find_first_of("0123456789") != std::string_view::npos;
}

}  // namespace lockstep
