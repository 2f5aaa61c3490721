#pragma once
// What the words of a message say that was done with a lock.

#include <optional>
#include <span>
#include <vector>

#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Of the first clause that tells one: "Locked 'report', lock will be held until ..." was taken.
std::optional<LockAct> act_of(std::span<const LogToken> tokens);

/// "given to: worker-3": who hands it out says who takes it.
bool is_handed_to(std::span<const LogToken> tokens, std::size_t i);

/// Of "released a connection while holding lock orders" the lock is not what was released.
void drop_what_is_held_meanwhile(std::vector<LogToken>& tokens);

}  // namespace lockstep
