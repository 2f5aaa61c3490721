#pragma once
// What a run of real programs shows about their grants. Only a grant that takes part in a violation
// can explain it.

#include <vector>

#include "core/events.hpp"
#include "harness/assess/status/contract.hpp"

namespace lockstep::assess {

/// Whether the programs reported their holds themselves. Otherwise their requests show them.
bool reports_holds(const Record& record);

/// The grant behind a hold; null if the requests show none.
const ObservedGrant* grant_of(const Belief& belief, const Record& record);

enum class GrantChoice : std::uint8_t {
  of_checked_data,
  locks,        // If none guards the checked data, all that are released count.
  with_guesses  // and so do keys that may be no locks
};

/// The grants under which a client reported a hold, or used the data that is checked. Frameworks
/// have locks of their own, which say nothing about that data.
std::vector<const ObservedGrant*> guarding_grants(const Record& record,
                                                  GrantChoice choice = GrantChoice::locks);

/// Whether the lease of a hold that takes part in the violation had run out.
bool lease_ran_out(const Record& record, const Verdict& violation, const LockType& type);

/// Whether the fault paused a holder that kept its grant, in a run in which no lock was lost.
bool kept_grant_during(const FaultSpan& fault, const Record& record);

/// Whether the first of two holders had waited for about a lease since its last request that could
/// have begun or renewed one. A crash of the holder before it causes such a wait.
bool waited_out_lease(const Record& record, const Verdict& violation, const LockType& type);

/// Whether the first of two holders had got its lock too recently for even a hidden lease to end.
bool overlaps_within_lease(const Record& record, const Verdict& violation, const LockType& type);

/// The same for a protocol of datagrams, whose grants nothing shows. It counts the lease from the
/// earliest message that can have led to the first hold.
bool overlaps_within_first_lease(const Record& record, const Verdict& violation,
                                 const LockType& type);

/// Whether the run ended while a grant was waiting to expire, so that nobody could have the lock.
bool awaits_expiry(const Record& record);

/// Whether a client's clock had jumped, and a grant of a model then ended before its lease was
/// over.
bool lost_grant_to_clock_jump(const Record& record, const Verdict& violation);

/// Whether a client that held nothing set the expiry of another's lock. That alone does no harm.
bool was_renewed_by_waiter(const Record& record, const Verdict& violation);

}  // namespace lockstep::assess
