#pragma once
// Determines which lock operation a message reports.

#include <optional>
#include <span>
#include <vector>

#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Uses the first clause that reports an operation. So "Locked 'report', lock will be held until
/// ..." is an acquisition.
std::optional<LockAct> classify_message(std::span<const LogToken> tokens);

/// Whether token `i` starts a phrase such as "given to: worker-3", which names the new holder.
bool is_handover(std::span<const LogToken> tokens, std::size_t i);

/// Cuts "released a connection while holding lock orders" off at "while", because the lock is not
/// what was released.
void drop_while_holding_clause(std::vector<LogToken>& tokens);

}  // namespace lockstep
