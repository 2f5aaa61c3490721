#pragma once
// Converts almost-JSON, such as printed Python and JavaScript objects, to JSON.

#include <string>
#include <string_view>

namespace lockstep {

/// Removes comments and trailing commas. Puts double quotes around single-quoted strings and
/// unquoted names. Replaces NaN, Infinity, None and undefined with null, and True with true.
std::string lenient_json(std::string_view text);

}  // namespace lockstep
