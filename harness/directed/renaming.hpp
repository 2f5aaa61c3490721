#pragma once
// Decides whether the generated values of one run can be renamed into those of another.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace lockstep::directed {

/// What an actual item has in place of a generated value of the expected one.
struct RenamedValue {
  std::pair<std::string, std::string> seen{};  // see VaryingWord
  std::string column{};
  std::string value{};
};

/// Returns nothing if the two items differ in more than their generated values.
using ItemMatch = std::function<std::optional<std::vector<RenamedValue>>(std::size_t expected,
                                                                         std::size_t actual)>;

/// The search is exponential, so it may end `undecided` among many items that are all alike.
enum class Renaming : std::uint8_t { exists, is_impossible, undecided };

/// Gives each of `count` expected items an actual item of its own, and tries that with the same
/// number first. A generated value must get one name, and two in the same column different ones.
Renaming find_renaming(std::size_t count, const ItemMatch& match);

}  // namespace lockstep::directed
