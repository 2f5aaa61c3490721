#pragma once
// User-defined patterns (--line) for log lines about locks:
//
//   {time} {host} .* locked {key}
//   release: {time} * {who}: done with [{key}]
//
// {time}, {host}, {who}, {key}, {token} and {act} capture fields. `.*` matches any text, a space
// matches any whitespace, and everything else is literal. The operation comes from a prefix (take:,
// release:, ask: or refuse:), from {act}, or from a word such as "locked" in the pattern.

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
  /// A matched line's event, and its UTC offset in minutes if the timestamp has one.
  struct ParsedLine {
    LockEvent event;
    std::optional<int> utc_offset_minutes{};
  };

  /// On failure, returns a message that says what is wrong with the pattern.
  static tl::expected<LinePattern, std::string> parse(std::string_view text);

  /// Returns nullopt if the pattern matches no part of the line.
  std::optional<ParsedLine> read(const PlacedText& line) const;

  /// The operation of all matching lines, or nullopt if {act} captures it.
  std::optional<LockAct> act() const { return act_; }

  /// Replaces the pattern's verb with {act}, so that "locked {key}" also matches "unlocked {key}".
  std::optional<LinePattern> with_any_act() const;

 private:
  enum class Kind : std::uint8_t { text, whitespace, wildcard, time, host, who, key, token, act };
  struct Element {
    Kind kind;
    std::string text{};
  };
  class Matcher;

  std::vector<Element> elements_;
  std::optional<LockAct> act_;
};

/// Parses one pattern per string, and skips blank strings and those that start with #. An error
/// quotes the pattern. If no pattern matches releases, the others are generalized to match them
/// too.
tl::expected<std::vector<LinePattern>, std::string> parse_line_patterns(
    const std::vector<std::string>& texts);

}  // namespace lockstep
