#pragma once
// If a client sends one request to several identical servers, it matters how many of them have got
// it when a fault occurs, and not which ones.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Sets Point::is_mirrored. Three positions of a broadcast remain: before it, after the largest
/// minority, and after the smallest majority. A rare form of a recurring request keeps the last.
void find_mirrored_points(const Record& record, std::vector<Point>& points);

/// Sets Point::end_of_broadcast.
void find_ends_of_broadcasts(const Record& record, std::vector<Point>& points);

}  // namespace lockstep::assess
