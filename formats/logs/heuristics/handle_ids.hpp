#pragma once
// Recognizes the IDs that libraries generate for each hold or handle. If they were used as lock
// names, every hold would have its own lock, and no overlap would ever be found.

#include <span>
#include <string_view>

#include "formats/logs/heuristics/log_tokens.hpp"

namespace lockstep {

/// Whether the text looks like an address, a UUID or a hash.
bool looks_like_id(std::string_view text);

/// Returns the locked resource in "Lock 140234137 acquired on /run/db.lock" or "acquired lock
/// 7f3a4137-1c2d for resource orders". The result is empty if no ID follows the word "lock".
std::string_view resource_after_id(std::span<const LogToken> tokens);

}  // namespace lockstep
