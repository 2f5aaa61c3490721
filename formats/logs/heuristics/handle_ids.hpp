#pragma once
// Numbers that a library gives to each hold or handle. Taken for names they would make every lock
// another one, and no two holders would ever meet.

#include <span>
#include <string_view>

#include "formats/logs/heuristics/log_tokens.hpp"

namespace lockstep {

/// An address, a UUID or a hash.
bool is_an_id(std::string_view text);

/// What is locked in "Lock 140234137 acquired on /run/db.lock" and in "acquired lock 7f3a4137-1c2d
/// for resource orders"; empty where no such number stands behind the word for the lock.
std::string_view locked_behind_an_id(std::span<const LogToken> tokens);

}  // namespace lockstep
