#pragma once
// What tells one race from the other findings with its identifier, and what it does to users.

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "findings/race_rank.hpp"

namespace lockstep {

/// What later requests get after a race, from the most to the least serious.
enum class LaterEffect : std::uint8_t { other_status, other_content, not_tried, none };

/// They are in test.json, so they never change.
constexpr std::array<std::string_view, 4> later_effect_names{"other-status", "other-content",
                                                             "not-tried", "none"};

struct RaceConsequences {
  LaterEffect effect = LaterEffect::not_tried;
  std::string later{};               // "the next GET /ping gets 409 instead of 200"
  std::vector<std::string> notes{};  // sentences: whether it lasts, and how many replicas it needs
};

struct RaceFacts {
  std::string requests{};  // "POST /a with POST /b"
  RaceRank rank{};
  std::uint64_t position = 0;          // in the plan, which orders the races of one rank
  std::string accept{};                // the word for --accept; empty for a bug
  std::optional<std::size_t> saved{};  // which of the saved races it repeats
  /// The table and the columns of the deciding read. Races with the same one are one finding.
  std::string cause{};
  std::string lookup{};  // that read, for people
  // These three are about all races with its cause.
  std::set<std::string> overlaps{};   // as in `requests`
  std::set<std::string> endpoints{};  // and jobs
  std::set<std::string> data{};       // see DataDifference::names
  RaceConsequences consequences{};
};

bool is_same_race(const RaceFacts& one, const RaceFacts& other);
/// Adds the endpoints and the data of a race with the same cause, and renews a word for --accept.
void add_same_race(RaceFacts& race, const RaceFacts& other);

/// What accepts the differences that the race shows, but no other, and no other race on the same
/// data: "orders.total in POST /a with itself", or "tags among POST /a, POST /b".
std::string accepted_entry_of(const RaceFacts& race);
/// The tables, columns and patterns that an entry accepts in an overlap of these endpoints.
std::vector<std::string> accepted_names_in(std::string_view entry, const std::string& overlap,
                                           const std::set<std::string>& endpoints);

}  // namespace lockstep
