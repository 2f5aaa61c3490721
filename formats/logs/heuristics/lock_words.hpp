#pragma once
// What the words of a message say about a lock. Programs have no common language for it, but they
// share a few dozen words: "acquired lock orders", "Lock 'orders' released", "lock_acquired".

#include <optional>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Nothing where the entry does not tell that somebody asks for, takes, is refused or lets go of a
/// lock. Names are found by what stands before them (key:, lock, by, worker) and by their place.
/// `of_locks`: it is known to be about a lock, whatever its words are.
std::optional<LockEvent> lock_event_in(const LogRecord& record, bool of_locks = false);

/// The act that such words name by themselves: "locked", "unlock", "waiting for".
std::optional<LockAct> lock_act_named(std::string_view words);

/// False for a line that can't tell of a lock, whatever its layout: most lines of most logs.
bool may_tell_of_locks(std::string_view line);

/// Is there no act in them, as in "lock orders" and "nightly report"?
bool names_no_act(std::string_view words);

/// Does it speak of a lock in words that are not known? "the lease is gone for good"
bool may_tell_an_end(std::string_view words);

}  // namespace lockstep
