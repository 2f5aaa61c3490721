#pragma once
// A user's own words for the lines of a log that tell of locks:
//
//   {time} {host} .* locked {key}
//   release: {time} * {who}: done with [{key}]
//
// {time}, {host}, {who}, {key}, {token} and {act} stand for what they name, .* for any text, a
// blank for any blanks; all else is meant as it stands. What a line tells is said before the
// pattern (take:, release:, ask: or refuse:), or by a word of the line: {act}, or "locked" in the
// pattern.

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
  /// What a line tells, and how many minutes east of UTC its time is, where it says so.
  struct Told {
    LockEvent event;
    std::optional<int> east{};
  };

  /// The error says what is wrong with the pattern.
  static tl::expected<LinePattern, std::string> parse(std::string_view text);

  /// Nothing where the pattern is not in this line.
  std::optional<Told> read(const PlacedText& line) const;

  /// What its lines tell; nothing where a word of the line says it.
  std::optional<LockAct> act() const { return act_; }

  /// The same with any act in the place of its own word: of "locked {key}" also "unlocked {key}".
  std::optional<LinePattern> for_any_act() const;

 private:
  enum class Kind : std::uint8_t { text, blanks, anything, time, host, who, key, token, act };
  struct Piece {
    Kind kind;
    std::string text{};
  };
  class Match;

  std::vector<Piece> pieces_;
  std::optional<LockAct> act_;
};

/// One pattern a line; blank lines and those that begin with # are passed over. The error names the
/// line. Where no pattern tells the end of a hold, one that tells its beginning stands for both.
tl::expected<std::vector<LinePattern>, std::string> parse_line_patterns(
    const std::vector<std::string>& texts);

}  // namespace lockstep
