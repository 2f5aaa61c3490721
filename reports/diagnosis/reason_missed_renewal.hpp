#pragma once
// What kept a holder from renewing its grant, and from hearing that it is over.

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// Whether messages have a say in how long a holder believes: it lives by a session or a
/// connection, renews its lease, or counts it from an answer. Else a lease just ends, whatever the
/// network does.
bool needs_network(const Outcome& outcome);

/// A fault between `since` and the end of the first's grant: on its links to the service, else on a
/// server. Null when there was none.
const FaultSpan* kept_from_news(const Record& record, const Incident& incident, WorldTime since);

/// The first's grant ran out because the thread that renews it had died; nothing if it had not.
std::optional<Reason> nobody_renewed(const Outcome& outcome, const Incident& incident);

/// The other lock that the first holder waited for when its grant ended; empty: none.
std::string awaited_at_the_end(const Record& record, const Incident& incident);

}  // namespace lockstep::reports
