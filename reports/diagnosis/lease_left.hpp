#pragma once
// How much of a lease was left when somebody ended or changed it, and by what right.

#include <optional>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// By the grant or renewal before that change, which is one of the record's; none: the lock has no
/// leases, or this one was over, as nearly as clocks agree.
std::optional<Duration> left_of_lease(const Outcome& outcome, const ServiceEvent& change);

/// That end made room for its sender, which ranks before the holder: permits of a semaphore go to
/// those who stand first in its line, whenever they came.
bool takes_by_rank(const Outcome& outcome, const ServiceEvent& end);

}  // namespace lockstep::reports
