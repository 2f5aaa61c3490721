#pragma once
// Finds what prevented a holder from renewing its grant, or from learning that it had ended.

#include "findings/diagnosis/story.hpp"

namespace lockstep {

/// Whether the network affects how long a client thinks it holds the lock. That is so if the lock
/// uses a session or a connection, renews its lease, or measures the lease from a reply.
bool needs_network(const Outcome& outcome);

/// Returns a fault between `since` and the end of the first holder's grant, or null. Prefers a
/// fault on the holder's links to the service over a fault on a server.
const FaultSpan* communication_fault(const Record& record, const Incident& incident,
                                     WorldTime since);

/// Returns the fault that killed the first holder's renewal thread in this hold, or null.
const FaultSpan* dead_renewer(const Outcome& outcome, const Incident& incident);

/// Returns the other lock that the first holder was waiting for when its grant ended, or "".
std::string lock_awaited_at_expiry(const Record& record, const Incident& incident);

}  // namespace lockstep
