#pragma once
// A fault may cost any lock its lease. These are the mistakes of a holder that no fault excuses.

#include "core/events.hpp"
#include "harness/assess/status/contract.hpp"

namespace lockstep::assess {

/// The longest time between two renewals that is shorter than the lease; zero without any.
Duration renewal_interval_of(const Record& record);

/// Whether two reported holds overlap, and one of the holders did less than a correct lock does.
bool has_avoidable_overlap(const Record& record, const LockType& type);

}  // namespace lockstep::assess
