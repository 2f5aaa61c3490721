#pragma once
// Patterns for log lines about locks, as in --line, --message and the files of known programs:
//
//   {time} {host} .* locked {key}
//   release: {time} * {who}: done with [{key}]
//
// The operation comes from a prefix such as "release:", from {act}, or from a word such as "locked"
// in the pattern. docs/recordings.md has the prefixes and the placeholders.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "formats/logs/lock_event.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

class LinePattern {
 public:
  struct ParsedLine {
    LockEvent event;
    std::optional<Timestamp> time{};
    std::optional<Timestamp> until{};
  };

  /// On failure, returns a message that says what is wrong with the pattern.
  static tl::expected<LinePattern, std::string> parse(std::string_view text);

  /// Returns nullopt if the pattern matches no part of the line. With `whole_words`, that part
  /// cannot start or end inside a word.
  std::optional<ParsedLine> read(const PlacedText& line, bool whole_words = false) const;

  /// The pattern as it was written.
  const std::string& text() const { return text_; }
  /// The longest word that every line has which matches with `whole_words`. It may be empty.
  std::string_view keyword() const;

  /// The operation of all matching lines, or nullopt if {act} captures it.
  std::optional<LockAct> act() const { return act_; }

  /// Replaces the pattern's verb with {act}, so that "locked {key}" also matches "unlocked {key}".
  std::optional<LinePattern> with_any_act() const;

 private:
  enum class Kind : std::uint8_t {
    text,
    whitespace,
    wildcard,
    time,
    until,
    number,
    host,
    who,
    key,
    token,
    act
  };
  struct Element {
    Kind kind;
    std::string text{};
  };
  class Matcher;

  std::string text_;
  std::vector<Element> elements_;
  std::optional<LockAct> act_;
};

/// The prefix that stands for an operation, without its colon: "take".
std::string_view pattern_prefix(LockAct act);

/// Letters and underscores form the words of LinePattern::keyword.
inline bool is_word_char(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

/// Parses one pattern per string, and skips blank strings and those that start with #. An error
/// quotes the pattern. If no pattern matches releases, the others are generalized to match them
/// too.
tl::expected<std::vector<LinePattern>, std::string> parse_line_patterns(
    const std::vector<std::string>& texts);

}  // namespace lockstep
