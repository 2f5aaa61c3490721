#pragma once
// Extracts a lock event from a free-form message. There is no standard wording, but most programs
// use the same few dozen words: "acquired lock orders", "Lock 'orders' released", "lock_acquired".

#include <optional>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Returns nullopt unless the entry reports a request, an acquisition, a refusal or a release.
/// Names are found by their labels (key:, lock, by, worker) and by their position. Set
/// `assume_lock` if the entry is known to be about a lock, whatever its words are.
std::optional<LockEvent> parse_lock_event(const LogRecord& record, bool assume_lock = false);

/// Returns the operation that a phrase names on its own: "locked", "unlock", "waiting for".
std::optional<LockAct> parse_lock_act(std::string_view words);

/// A fast prefilter for any layout. Returns false for most lines that are not about locks.
bool may_mention_locks(std::string_view line);

/// True for phrases such as "lock orders" and "nightly report".
bool has_no_lock_verb(std::string_view words);

/// Returns an event with this operation, and the names that parse_lock_event would find.
LockEvent event_with_names(const LogRecord& record, LockAct act);

}  // namespace lockstep
