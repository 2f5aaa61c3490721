#pragma once
// Time zone abbreviations, which logs write after a time.

#include <optional>
#include <string_view>

namespace lockstep {

/// Returns the UTC offset in minutes: 60 for CET. Returns nothing for an unknown or ambiguous name.
std::optional<int> zone_offset_minutes(std::string_view name);

/// True for a name that looks like a zone: IST and CST, which are ambiguous, or an unknown XYST.
bool looks_like_zone(std::string_view name);

}  // namespace lockstep
