#pragma once
// Formats Redis traffic for people: commands as they are typed, replies as redis-cli shows them.

#include <optional>
#include <string>
#include <string_view>

#include "backends/redis/words.hpp"

namespace lockstep::redis {

/// Returns, for example, "SET job 3f NX PX 10000". Truncates long words and redacts passwords, as
/// MONITOR and SLOWLOG do.
std::string as_typed(const Words& command);

/// Formats raw commands or replies. Returns nothing if the bytes are not complete RESP.
std::optional<std::string> as_typed(std::string_view bytes);

}  // namespace lockstep::redis
