#pragma once
// The words of a log's message, each with its part of speech.

#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "formats/logs/heuristics/vocabulary.hpp"

namespace lockstep {

struct LogToken {
  std::string_view text;
  LockWord part = LockWord::name;
  bool ends = false;    // a clause ends behind it
  bool stops = false;   // a name does: a colon, a dash or a bracket follows
  bool quoted = false;  // it is a name as a whole
};

/// They point into the text. A long message is read as far as it may tell of a lock.
std::vector<LogToken> tokens_of(std::string_view text);

/// Of "true", "False", "yes", "0", PostgreSQL's "t" and so on; nothing where it is no such answer.
std::optional<bool> yes_or_no(std::string_view word);

bool any(std::span<const LogToken> tokens, LockWord part);
bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);

}  // namespace lockstep
