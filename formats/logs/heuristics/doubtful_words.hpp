#pragma once
// Finds the words that make the obvious reading of a message unsafe. A line that has them needs a
// pattern of its own.

#include <span>
#include <string_view>

#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// Whether the message may deny what the pattern says, as "not acquired x" does for
/// "take: acquired {key}". `matched` has the act and the names that the pattern gave.
bool may_negate_pattern(std::string_view message, std::string_view pattern,
                        const LockEvent& matched);

/// Whether the message reports a failure only through a word that may be a name or a level, as in
/// "error acquired lock x" and "released lock x on host error".
bool fails_only_by_a_name(std::span<const LogToken> tokens);

/// For a request or a refusal: whether the writer may go on to work without the lock, as in "timed
/// out waiting for lock x, proceeding".
bool may_proceed_without_lock(std::span<const LogToken> tokens);

/// For a line that mentions no lock: whether its writer goes on in spite of something, as in "timed
/// out, continuing anyway".
bool proceeds_regardless(std::span<const LogToken> tokens);

/// Matches "waited 5 s for lock x", which reports a wait without its result.
bool reports_past_wait(std::span<const LogToken> tokens);

}  // namespace lockstep
