#pragma once
// Gives every statement of the application a unit, also if the run does not prove which.

#include <set>
#include <string>
#include <vector>

#include "checker/work/units.hpp"

namespace lockstep {

/// The units have their events, but no touches and times yet. A loop that acquires one of
/// `lock_keys` again begins another unit.
std::vector<Unit> group_into_units(const Record& record, const std::set<std::string>& lock_keys);

}  // namespace lockstep
