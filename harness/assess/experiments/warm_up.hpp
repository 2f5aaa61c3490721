#pragma once
// Decides whether the runs of a test warm up their replicas.

#include "harness/contained.hpp"

namespace lockstep::assess {

/// Makes one run of an application with a load. A program gains if the warm-up loads much code,
/// which its copies then have, and if that changes no data and causes no error.
bool gains_from_warm_up(Scenario scenario, const Bounds& bounds);

}  // namespace lockstep::assess
