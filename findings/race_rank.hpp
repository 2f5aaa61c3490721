#pragma once
// How serious the result of two overlapping requests is.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace lockstep {

/// From the most to the least serious.
enum class RaceRank : std::uint8_t {
  broken_invariant,
  damaged_data,
  error,  // A request fails with 500, or gets no response.
  minor   // Only responses and logs differ.
};

/// They are in test.json, so they never change.
constexpr std::array<std::string_view, 4> race_rank_names{"broken-invariant", "damaged-data",
                                                          "error", "minor"};

constexpr std::string_view name_of(RaceRank rank) {
  return race_rank_names.at(static_cast<std::size_t>(rank));
}

/// "damaged data".
inline std::string rank_text(RaceRank rank) {
  std::string text(name_of(rank));
  std::ranges::replace(text, '-', ' ');
  return text;
}

}  // namespace lockstep
