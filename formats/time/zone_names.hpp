#pragma once
// The names of time zones, as logs write them behind a time.

#include <optional>
#include <string_view>

namespace lockstep {

/// CET is 60: minutes east of UTC. Nothing for a name that is not known, or that several zones
/// have.
std::optional<int> zone_named(std::string_view name);

/// IST and CST are names of several zones, and XYST is likely to be one.
bool is_doubtful_zone(std::string_view name);

}  // namespace lockstep
