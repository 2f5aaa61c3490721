#pragma once
// Month names in many languages.

#include <optional>
#include <string_view>

namespace lockstep {

/// Returns 12 for "Dec", "Dezember", "déc" or "декабря", ignoring case, and nothing for other
/// words.
std::optional<int> parse_month(std::string_view name);

}  // namespace lockstep
