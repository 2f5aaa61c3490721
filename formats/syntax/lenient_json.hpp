#pragma once
// Converts almost-JSON, such as printed Python and JavaScript objects, to JSON.

#include <string>
#include <string_view>

#include "formats/syntax/placed_json.hpp"

namespace lockstep {

/// Removes comments and trailing commas. Puts double quotes around single-quoted strings and
/// unquoted names. Replaces None and undefined with null, and True with true.
std::string lenient_json(std::string_view text);

/// Reads JSON, or else an object that `lenient_json` can repair, as `logger.info(a_dict)` prints
/// it. All fields of a repaired object are placed at `begin`. An error refers to the original text.
FileResult<PlacedJson> read_lenient_json(std::string_view text, Place begin);

}  // namespace lockstep
