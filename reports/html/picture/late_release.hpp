#pragma once
// A release that the network held up until its sender had the lock again.

#include "core/outcome.hpp"

namespace lockstep::reports {

/// The call of such a release, if one can have ended this grant; else null.
const Op* late_release(const Outcome& outcome, const ServiceEvent& end);

}  // namespace lockstep::reports
