#pragma once
// Finds out at which points a rival can matter, and how long it takes for one to come by.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Sets Point::rivalry for the points of this run, which must have events.
void find_rivals(const Record& record, std::vector<Point>& points);

}  // namespace lockstep::assess
