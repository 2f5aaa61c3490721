#pragma once
// Splits a log message into tokens, and classifies each one with the vocabulary.

#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "formats/logs/heuristics/vocabulary.hpp"

namespace lockstep {

struct LogToken {
  std::string_view text;
  LockWord kind = LockWord::name;
  bool ends_clause = false;
  bool ends_name = false;  // a colon, a dash or a bracket follows
  bool quoted = false;     // the whole token is a name
};

/// The tokens point into `text`. Only about the first 60 tokens of a long message are returned.
std::vector<LogToken> tokenize_message(std::string_view text);

/// Parses a boolean, such as "true", "False", "yes", "0" or PostgreSQL's "t".
std::optional<bool> yes_or_no(std::string_view word);

bool has_kind(std::span<const LogToken> tokens, LockWord kind);
bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);
bool has_digit(std::string_view text);

}  // namespace lockstep
