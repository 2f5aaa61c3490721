#pragma once
// Measures a lease that no request shows: the first holder crashes, and the next hold shows when
// its lease ended.

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// The first writer of the observed run crashes, or a holder of each permit.
Trial crash_of_first_holder(const Outcome& observed);

/// A lock that knows its holder by host name lets a crashed holder in again as soon as it restarts,
/// or lets it remove its old lock for a rival. That says nothing about the lease.
bool returned_to_crashed_holder(const Outcome& probe);

/// Returns false if the probe shows no lease.
bool add_measured_lease(const Outcome& probe, Profile& profile);

}  // namespace lockstep::assess
