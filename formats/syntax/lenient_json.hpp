#pragma once
// What programs and people write for JSON and is none: Python's and JavaScript's objects.

#include <string>
#include <string_view>

namespace lockstep {

/// The same as JSON: without commas behind the last item and without comments, null for NaN,
/// Infinity, None and undefined, true for True, "a" for 'a' and for a name without quotes.
std::string lenient_json(std::string_view text);

}  // namespace lockstep
