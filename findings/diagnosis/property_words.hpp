#pragma once
// Describes violations for readers who do not know the property names.

#include <cstdint>
#include <string>
#include <string_view>

namespace lockstep {

enum class Tense : std::uint8_t {
  present,  // "two clients think they hold the lock"
  past      // "two clients thought they held the lock"
};

/// Returns "NAME is violated" for an unknown property.
std::string violation_text(std::string_view property, Tense tense);

}  // namespace lockstep
